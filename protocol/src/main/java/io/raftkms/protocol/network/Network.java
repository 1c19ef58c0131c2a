package io.raftkms.protocol.network;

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
import tools.jackson.databind.JsonNode;

/**
 * How the nodes of a network talk to a signer. The defaults describe upstream CometBFT, and each fork overrides what
 * differs. To add a fork, write its file and add it to {@code KnownNetworks}.
 *
 * <p>A network decodes the messages of its nodes into requests that fully determine the bytes to sign. Everything that
 * it signs other than votes and proposals is a {@link SignRawBytes}, and must pass the network's
 * {@link #violation allow-list} (promise S8).
 */
public interface Network {
    /** Returns all networks, starting with upstream CometBFT. */
    static List<Network> all() {
        return KnownNetworks.ALL;
    }

    /** Returns upstream CometBFT, the default for a chain without a {@code network} setting. */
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

    /** Finds the network that is known to use this chain id. Only networks that need a setting are considered. */
    static Optional<Network> ofChainId(String chainId) {
        return first(network -> network.needsSetting() && network.hasChainId(chainId));
    }

    /** The network whose software a chain's nodes run. Only for instructions: it never decides what is signed. */
    static Network ofNode(Optional<Network> setting, String chainId) {
        return setting.or(() -> first(network -> network.hasChainId(chainId))).orElseGet(Network::stock);
    }

    /** Finds the only network that uses this key type. Only networks that need a setting are considered. */
    static Optional<Network> ofKey(ConsensusPublicKey key) {
        return first(network -> network.isShownBy(key));
    }

    /** Finds the only network whose nodes send such a message. Only networks that need a setting are considered. */
    static Optional<Network> ofMessage(PrivvalRequest message) {
        return first(network -> network.isShownBy(message));
    }

    /** Detects the network from a vote or proposal and its key. Returns {@link #stock} if neither indicates a fork. */
    static Network of(PrivvalRequest.Sign request, ConsensusPublicKey key) {
        return ofKey(key).or(() -> ofMessage(request)).orElseGet(Network::stock);
    }

    /**
     * Returns the network that signs this kind of raw bytes. An unknown kind is attributed to {@link #ofRawBytes},
     * because the nodes of that network choose the name of the kind themselves.
     */
    static Network of(SignRawBytes request) {
        return first(network -> network.kinds().contains(request.uniqueId())).orElseGet(Network::ofRawBytes);
    }

    /**
     * Returns the network indicated by the key or the chain id, if the chain is not configured for it. A chain id is
     * only a hint, which any explicit setting overrides.
     */
    static Optional<Network> missing(Optional<Network> setting, String chainId, Optional<ConsensusPublicKey> key) {
        return key.flatMap(Network::ofKey)
                .or(() -> setting.isPresent() ? Optional.empty() : ofChainId(chainId))
                .filter(shown -> !setting.equals(Optional.of(shown)));
    }

    /**
     * Converts the {@code block_id_flag} of any network to upstream's value. If the result differs from the argument,
     * the commit entry has no signature of its own.
     */
    static int stockCommitFlag(int flag) {
        int stock = flag;
        for (Network network : all()) {
            stock = network.stockFlag(stock);
        }
        return stock;
    }

    /**
     * Converts a node's complete JSON-RPC response to upstream's structure. Needs no setting, and may modify its
     * argument.
     */
    static JsonNode toStockAnswer(JsonNode answer) {
        JsonNode stock = answer;
        for (Network network : all()) {
            stock = network.stockAnswer(stock);
        }
        return stock;
    }

    /** Converts the text of a vote in {@code /consensus_state} to upstream's format. Needs no setting. */
    static String toStockVote(String vote) {
        String stock = vote;
        for (Network network : all()) {
            stock = network.stockVote(stock);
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

    // Names and detection.

    /** The value of the setting {@code network}, such as {@code berachain}. */
    String name();

    /** The name used in messages, such as {@code Berachain}. */
    String title();

    /** False if the network is served correctly as {@link #stock}. */
    default boolean needsSetting() {
        return false;
    }

    /** The setting as it is quoted in messages. */
    default String setting() {
        return "network = \"" + name() + "\"";
    }

    /** The bech32 prefix with which explorers show the consensus addresses of a chain, if it is known. */
    default Optional<String> addressPrefix(String chainId) {
        return Optional.empty();
    }

    /** Whether a public chain of this network has this id. */
    default boolean hasChainId(String chainId) {
        return false;
    }

    /** Returns whether this is the only network that uses such keys. */
    default boolean isShownBy(ConsensusPublicKey key) {
        return false;
    }

    /** False if no validator of this network can have such a key. */
    default boolean admits(ConsensusPublicKey key) {
        return true;
    }

    /**
     * Returns whether only nodes of this network send such a message, regardless of which network
     * {@link #decode decoded} it.
     */
    default boolean isShownBy(PrivvalRequest message) {
        return false;
    }

    /**
     * Returns whether the message proves that the node does not belong to this network, even if its votes have this
     * network's format.
     */
    default boolean isRuledOutBy(PrivvalRequest message) {
        return false;
    }

    // The node's files.

    /** The setting in config.toml with the address on which a node listens for its signer, as a sentence names it. */
    default String signerSettingName() {
        return "priv_validator_laddr";
    }

    /** The lines of config.toml that make a node listen for its signer. With an empty address, it uses its key file. */
    default List<String> signerSetting(String chainId, String address) {
        return List.of("priv_validator_laddr = \"" + address + "\"");
    }

    /** The setting that must list the identity key of every signer on TCP. Empty if a node accepts any signer. */
    default Optional<String> signerList() {
        return Optional.empty();
    }

    /** Relative to the node's home. */
    default String keyFile() {
        return "config/priv_validator_key.json";
    }

    /** Relative to the node's home. */
    default String stateFile() {
        return "data/priv_validator_state.json";
    }

    /** One sentence on why a node needs the validator's key file even with a remote signer. Empty if it does not. */
    default Optional<String> keyFileUse(String chainId) {
        return Optional.empty();
    }

    // Votes and proposals.

    /** Decodes a message. Tags 7 and 9 are left to {@link #read}, because they are read even without the setting. */
    default PrivvalRequest decode(byte[] body) throws UndecodableMessageException {
        return RequestCodec.decode(body);
    }

    /**
     * Returns whether the request's sign bytes have the format that this network verifies. No other request may be
     * signed.
     */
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

    /**
     * Returns whether a {@link #secondExtension} asserts something that a signer cannot verify, and must therefore be
     * written to the audit log.
     */
    default boolean needsRecord(SignRawBytes secondExtension) {
        return false;
    }

    // Raw bytes.

    /** Interprets a message with tag 7 or 9 according to this network. Returns any other message unchanged. */
    default PrivvalRequest read(PrivvalRequest message, String chainId) {
        return message;
    }

    /** The kinds of raw bytes that a node may request separately from a vote. No two networks have a kind in common. */
    default List<String> kinds() {
        return List.of();
    }

    /**
     * Returns the problem with raw bytes of one of the {@link #kinds}, worded as the end of a sentence. Callers should
     * use {@link #violation} instead.
     */
    default Optional<String> fault(SignRawBytes request) {
        return Optional.of("are not allowed");
    }

    /**
     * Checks a request against the allow-list. Returns the reason why its raw bytes must not be signed, in a form that
     * is safe to log. Returns empty if they may be signed, or if the request contains no raw bytes.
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
            fault = Optional.of("could be read as a vote, a proposal or a vote extension");
        }
        return fault.map(end -> "the raw bytes with the unique id " + raw.uniqueId() + " " + end);
    }

    /** Returns the exact bytes to sign for a request that has no {@link #violation}. */
    default ByteString signBytes(SignRawBytes request) {
        return request.rawBytes();
    }

    /** The inverse of {@link #signBytes(SignRawBytes)} on one chain, for a member that is asked for a signature share. */
    default Optional<SignRawBytes> requestOf(String chainId, ByteString signBytes) {
        return Optional.empty();
    }

    /**
     * Returns whether raw bytes that have no {@link #violation} must still be refused until the key's mark is above
     * this height.
     */
    default boolean isPremature(SignRawBytes request, long markHeight) {
        return false;
    }

    /** The reply to a message that {@link #read} interpreted as a ping. */
    default byte[] pong() {
        return ReplyCodec.pong();
    }

    default byte[] reply(SignRawBytes request, ByteString signature) {
        return ReplyCodec.rawBytes(signature);
    }

    /** Encodes the reply that refuses a request for raw bytes. */
    default byte[] refusal(int code, String description) {
        return ReplyCodec.rawBytesError(code, description);
    }

    // RPC.

    /**
     * Converts a {@code block_id_flag} specific to this network to upstream's value. Returns any other flag unchanged.
     */
    default int stockFlag(int flag) {
        return flag;
    }

    /**
     * Converts an RPC response from this network's structure to upstream's, and returns any other response unchanged.
     * Never throws. The result can still differ from upstream in three ways: an address may be bech32, a commit entry
     * may have its own {@code block_id}, and {@code height_vote_set} is null if the node does not report votes. The
     * response has only the fields that {@code AnswerFilter} lists.
     */
    default JsonNode stockAnswer(JsonNode answer) {
        return answer;
    }

    /** Converts a vote in {@code /consensus_state} to upstream's format, and returns any other text unchanged. */
    default String stockVote(String vote) {
        return vote;
    }

    /** The node's side of the conversation, for simulations. */
    default SimulatedNode node() {
        return new SimulatedNode() {};
    }
}
