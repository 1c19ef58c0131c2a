package io.raftkms.protocol.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.SignProposal;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.RawBytesGuard;
import io.raftkms.protocol.signbytes.SignBytes;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * How the nodes of a network talk to a signer. The defaults describe upstream CometBFT, and each fork overrides what
 * differs. To add a fork, write its file and add it to {@code KnownNetworks}.
 *
 * <p>A network reads its nodes' messages into requests that say everything about the bytes to sign. Whatever it signs besides
 * votes and proposals is a {@link SignRawBytes}, and must pass its {@link #violation allow-list} (promise S8).
 */
public interface Network {
    /** Upstream CometBFT first. */
    static List<Network> all() {
        return KnownNetworks.ALL;
    }

    /** Upstream CometBFT, which a chain without a setting is taken for. */
    static Network stock() {
        return new CometBft();
    }

    /** The network that {@code raw_bytes = true} stands for. */
    static Network ofRawBytes() {
        return new Celestia();
    }

    /** Finds a network by its {@link #name}, in any letter case. */
    static Optional<Network> named(String name) {
        return first(network -> network.name().equalsIgnoreCase(name));
    }

    /** The network that needs a setting and is known to use this chain id. */
    static Optional<Network> ofChainId(String chainId) {
        return first(network -> network.hasChainId(chainId));
    }

    /** The network that needs a setting and is the only one with keys of this type. */
    static Optional<Network> ofKey(ConsensusPublicKey key) {
        return first(network -> network.isShownBy(key));
    }

    /** The network that needs a setting and is the only one whose nodes send such a message. */
    static Optional<Network> ofMessage(PrivvalRequest message) {
        return first(network -> network.isShownBy(message));
    }

    /** The network that a vote or proposal and its key show; {@link #stock} if they show none. */
    static Network of(PrivvalRequest.Sign request, ConsensusPublicKey key) {
        return ofKey(key).or(() -> ofMessage(request)).orElseGet(Network::stock);
    }

    /** The network that signs raw bytes of this kind. Nodes of {@link #ofRawBytes} name kinds themselves, also unknown ones. */
    static Network of(SignRawBytes request) {
        return first(network -> network.kinds().contains(request.uniqueId())).orElseGet(Network::ofRawBytes);
    }

    /**
     * The network that key or chain id show, if the chain is not configured for it. A chain id is only a hint, which
     * any explicit setting overrules.
     */
    static Optional<Network> missing(Optional<Network> setting, String chainId, Optional<ConsensusPublicKey> key) {
        return key.flatMap(Network::ofKey)
                .or(() -> setting.isPresent() ? Optional.empty() : ofChainId(chainId))
                .filter(shown -> !setting.equals(Optional.of(shown)));
    }

    /**
     * Upstream's {@code block_id_flag} for a flag of any network. If it differs from the argument, the entry of the commit
     * has no signature of its own.
     */
    static int stockCommitFlag(int flag) {
        int stock = flag;
        for (Network network : all()) {
            stock = network.stockFlag(stock);
        }
        return stock;
    }

    /** A node's whole JSON-RPC answer as upstream would give it. Needs no setting; may change its argument. */
    static JsonNode toStockAnswer(JsonNode answer) {
        JsonNode stock = answer;
        for (Network network : all()) {
            stock = network.stockAnswer(stock);
        }
        return stock;
    }

    private static Optional<Network> first(Predicate<Network> wanted) {
        for (Network network : all()) {
            if (wanted.test(network)) {
                return Optional.of(network);
            }
        }
        return Optional.empty();
    }

    // Names and signs.

    /** The value of the setting {@code network}, such as {@code berachain}. */
    String name();

    /** The name in a sentence, such as {@code Berachain}. */
    String title();

    /** False if the network is served correctly as {@link #stock}. */
    default boolean needsSetting() {
        return false;
    }

    /** The setting as a sentence names it. */
    default String setting() {
        return "network = \"" + name() + "\"";
    }

    /** One sentence that an operator must read before using a remote signer on this network. */
    default Optional<String> caveat() {
        return Optional.empty();
    }

    /** The bech32 prefix with which explorers show the consensus addresses of a chain, if it is known. */
    default Optional<String> addressPrefix(String chainId) {
        return Optional.empty();
    }

    /** Whether a public chain of this network has this id. Only a network that needs a setting lists its ids. */
    default boolean hasChainId(String chainId) {
        return false;
    }

    /** Whether only this network has such keys. */
    default boolean isShownBy(ConsensusPublicKey key) {
        return false;
    }

    /** False if no validator of this network can have such a key. */
    default boolean admits(ConsensusPublicKey key) {
        return true;
    }

    /** Whether only nodes of this network send such a message, whichever network has {@link #decode decoded} it. */
    default boolean isShownBy(PrivvalRequest message) {
        return false;
    }

    /** Whether no node of this network sends such a message, although it may vote as this network does. */
    default boolean isRuledOutBy(PrivvalRequest message) {
        return false;
    }

    // Votes and proposals.

    /** Decodes a message. Tags 7 and 9 are left to {@link #read}, because they are read even without the setting. */
    default PrivvalRequest decode(byte[] body) throws UndecodableMessageException {
        return RequestCodec.decode(body);
    }

    /** Whether the sign bytes of a request are those that this network verifies. Nothing else may be signed. */
    default boolean fits(PrivvalRequest.Sign request, ConsensusPublicKey key) {
        return request.isStock() && of(request, key).equals(stock());
    }

    /** A vote in the form that this network signs. */
    default CanonicalVote canonical(CanonicalVote stock) {
        return stock;
    }

    default ByteString signBytes(SignVote request) {
        return canonical(CanonicalVote.of(request.chainId(), request.vote())).signBytes();
    }

    default ByteString signBytes(SignProposal request) {
        return SignBytes.proposal(request.chainId(), request.proposal());
    }

    /** The raw bytes that are signed along with a precommit, and never without it. */
    default Optional<SignRawBytes> secondExtension(SignVote request) {
        return Optional.empty();
    }

    /** Whether a {@link #secondExtension} states something that a signer cannot check, and so goes into the audit log. */
    default boolean needsRecord(SignRawBytes secondExtension) {
        return false;
    }

    // Raw bytes.

    /** The request that a message with tag 7 or 9 is on this network; any other message is returned as it is. */
    default PrivvalRequest read(PrivvalRequest message, String chainId) {
        return message;
    }

    /** The kinds of raw bytes that a node may ask for by themselves. No two networks have a kind in common. */
    default List<String> kinds() {
        return List.of();
    }

    /** What is wrong with raw bytes of one of the {@link #kinds}, as the end of a sentence. Callers use {@link #violation}. */
    default Optional<String> fault(SignRawBytes request) {
        return Optional.of("are not allowed");
    }

    /**
     * The allow-list: says why the raw bytes of a request are not signed, in a sentence that is safe to log. Empty if they
     * may be signed, or if the request has none.
     */
    default Optional<String> violation(PrivvalRequest request) {
        if (!(request instanceof SignRawBytes raw)) {
            return Optional.empty();
        }
        if (!kinds().contains(raw.uniqueId())) {
            return Optional.of(
                    "raw bytes with the unique id " + PrintableText.quote(raw.uniqueId()) + " are not allowed");
        }
        Optional<String> fault = raw.rawBytes().isEmpty() ? Optional.of("are missing") : fault(raw);
        if (fault.isEmpty() && RawBytesGuard.mayBeSignBytes(signBytes(raw))) {
            fault = Optional.of("could be read as a vote, a proposal or an extension");
        }
        return fault.map(end -> "the raw bytes of " + raw.uniqueId() + " " + end);
    }

    /** What the key signs for raw bytes without a {@link #violation}. */
    default ByteString signBytes(SignRawBytes request) {
        return request.rawBytes();
    }

    /** The inverse of {@link #signBytes(SignRawBytes)} on one chain, for a member that is asked for a signature share. */
    default Optional<SignRawBytes> requestOf(String chainId, ByteString signBytes) {
        return Optional.empty();
    }

    /** Whether raw bytes without a {@link #violation} must wait until the key's mark is higher than this height. */
    default boolean isPremature(SignRawBytes request, long markHeight) {
        return false;
    }

    /** The reply to a message that {@link #read} has made a ping. */
    default byte[] pong() {
        return ReplyCodec.pong();
    }

    default byte[] reply(SignRawBytes request, ByteString signature) {
        return ReplyCodec.rawBytes(signature);
    }

    /** Refuses raw bytes. */
    default byte[] refusal(int code, String description) {
        return ReplyCodec.rawBytesError(code, description);
    }

    // RPC.

    /** Upstream's {@code block_id_flag} for one of this network's own; any other flag is returned as it is. */
    default int stockFlag(int flag) {
        return flag;
    }

    /**
     * Rewrites an RPC answer that has this network's shape, and returns any other answer unchanged. Never throws. Beyond
     * upstream's shape, an address may be bech32, an entry of a commit may have its own {@code block_id}, and {@code
     * height_vote_set} is null if the node shows no votes.
     */
    default JsonNode stockAnswer(JsonNode answer) {
        return answer;
    }

    /** The node's side of the conversation, for simulations. */
    default SimulatedNode node() {
        return new SimulatedNode() {};
    }
}
