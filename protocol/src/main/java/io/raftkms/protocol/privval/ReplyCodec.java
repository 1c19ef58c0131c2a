package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.privval.Envelope.WireFields;
import io.raftkms.protocol.privval.wire.PrivvalWire;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import java.time.Instant;
import java.util.Optional;

/**
 * Encodes replies that every dialect can read. A public key is sent in both the old form and the v1 form. Votes and
 * proposals echo the request fields that some nodes compare. Bodies have no length prefix.
 */
public final class ReplyCodec {
    /** Keeps an error reply far below the size that nodes accept, however long its text is. */
    static final int MAX_DESCRIPTION_CHARS = 1_000;

    /** CometBFT's own signer always sends 0; nodes only log the code. */
    private static final int UNKNOWN_ERROR = 0;

    private ReplyCodec() {}

    public static byte[] pong() {
        return PrivvalWire.Message.newBuilder()
                .setPingResponse(PrivvalWire.PingResponse.getDefaultInstance())
                .build()
                .toByteArray();
    }

    public static byte[] pubKey(ConsensusPublicKey key) {
        PrivvalWire.PublicKey.Builder original = PrivvalWire.PublicKey.newBuilder();
        switch (key.type()) {
            case ED25519 -> original.setEd25519(key.bytes());
            case SECP256K1 -> original.setSecp256K1(key.bytes());
            case BLS12_381, SECP256K1_ETH_UNCOMPRESSED -> original.setBls12381(key.bytes());
            case ML_DSA_65 -> original.setMldsa65(key.bytes());
            case SECP256K1_ETH -> original.setSecp256K1Eth(key.bytes());
        }
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getPubKeyResponseBuilder()
                .setPubKey(original)
                .setPubKeyBytes(key.bytes())
                .setPubKeyType(key.type().wireName());
        return envelope.build().toByteArray();
    }

    public static byte[] pubKeyError(String description) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getPubKeyResponseBuilder().setError(error(UNKNOWN_ERROR, description));
        return envelope.build().toByteArray();
    }

    /**
     * Encodes the reply for a signed vote, echoing the vote's type, position, block and voter. It also echoes the
     * extensions, which a node may compare (CometBFT pull request 6262), unless the reply would then exceed the 10,240
     * bytes that nodes before v0.40 accept. That limit applies to every node, because a request does not show the
     * node's version.
     */
    public static byte[] vote(Vote asked, Voter voter, PrivvalReply.SignedVote signed) {
        PrivvalWire.Vote.Builder vote = echo(asked, voter)
                .setTimestamp(GoTime.toWire(signed.timestamp()))
                .setSignature(signed.signature());
        signed.extensionSignature().ifPresent(vote::setExtensionSignature);
        signed.secondExtensionSignature().ifPresent(vote::setSecondExtensionSignature);
        vote.setExtension(asked.extension());
        asked.secondExtension().ifPresent(vote::setSecondExtension);
        PrivvalWire.Message reply = envelope(vote);
        if (reply.getSerializedSize() > Dialect.OLD_MAX_REPLY_BYTES) {
            reply = envelope(vote.clearExtension().clearSecondExtension());
        }
        return reply.toByteArray();
    }

    private static PrivvalWire.Message envelope(PrivvalWire.Vote.Builder vote) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getSignedVoteResponseBuilder().setVote(vote);
        return envelope.build();
    }

    private static PrivvalWire.Vote.Builder echo(Vote asked, Voter voter) {
        return PrivvalWire.Vote.newBuilder()
                .setType(asked.messageType())
                .setHeight(asked.height())
                .setRound(asked.round())
                .setBlockId(WireFields.toWire(asked.blockId()))
                .setValidatorAddress(voter.address())
                .setValidatorIndex(voter.index());
    }

    /** Returns whether a reply echoes the requested vote or proposal, ignoring the timestamp and extensions. */
    public static boolean repeats(byte[] body, PrivvalRequest asked, Voter voter) throws UndecodableMessageException {
        PrivvalWire.Message envelope = Envelope.read(body);
        return switch (asked) {
            case PrivvalRequest.SignVote sign -> {
                PrivvalWire.Vote vote = envelope.getSignedVoteResponse().getVote();
                yield vote.getType() == sign.vote().messageType()
                        && vote.getHeight() == sign.vote().height()
                        && vote.getRound() == sign.vote().round()
                        && WireFields.fromWire(vote.getBlockId())
                                .equals(sign.vote().blockId())
                        && new Voter(vote.getValidatorAddress(), vote.getValidatorIndex()).equals(voter);
            }
            case PrivvalRequest.SignProposal sign -> {
                PrivvalWire.Proposal proposal =
                        envelope.getSignedProposalResponse().getProposal();
                yield RequestCodec.toWire(sign.proposal()).toBuilder()
                        .setTimestamp(proposal.getTimestamp())
                        .setSignature(proposal.getSignature())
                        .build()
                        .equals(proposal);
            }
            case PrivvalRequest.PubKey _,
                    PrivvalRequest.Ping _,
                    PrivvalRequest.RawBytes _,
                    PrivvalRequest.SignRawBytes _ -> false;
        };
    }

    public static byte[] voteError(int code, String description) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getSignedVoteResponseBuilder().setError(error(code, description));
        return envelope.build().toByteArray();
    }

    /**
     * Encodes the reply for a signed proposal, echoing the proposal's type, position, proof-of-lock round and block.
     */
    public static byte[] proposal(Proposal asked, ByteString signature, Instant timestamp) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getSignedProposalResponseBuilder()
                .setProposal(RequestCodec.toWire(asked).toBuilder()
                        .setTimestamp(GoTime.toWire(timestamp))
                        .setSignature(signature));
        return envelope.build().toByteArray();
    }

    public static byte[] proposalError(int code, String description) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getSignedProposalResponseBuilder().setError(error(code, description));
        return envelope.build().toByteArray();
    }

    /** The reply to tag 9 for a chain whose configuration allows raw bytes; it is the same in every layout. */
    public static byte[] rawBytes(ByteString signature) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getRawBytesResponseBuilder().setSignature(signature);
        return envelope.build().toByteArray();
    }

    /** Refuses tag 9 in any layout: the error is in field 2 of tag 10 in all of them. */
    public static byte[] rawBytesError(int code, String description) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getRawBytesResponseBuilder().setError(error(code, description));
        return envelope.build().toByteArray();
    }

    /** Encodes a RemoteSignerError for use in a fork-specific reply. */
    public static ByteString errorMessage(int code, String description) {
        return error(code, description).toByteString();
    }

    /**
     * Decodes a reply as a node does, whether it has only the necessary fields or all of them. If an error is present,
     * everything else in the message is ignored.
     *
     * @throws UndecodableMessageException if the body is not a reply
     */
    public static PrivvalReply decode(byte[] body) throws UndecodableMessageException {
        PrivvalWire.Message envelope = Envelope.read(body);
        return switch (envelope.getSumCase()) {
            case PING_RESPONSE -> new PrivvalReply.Pong();
            case PUB_KEY_RESPONSE -> pubKey(envelope.getPubKeyResponse());
            case SIGNED_VOTE_RESPONSE -> vote(envelope.getSignedVoteResponse());
            case SIGNED_PROPOSAL_RESPONSE -> proposal(envelope.getSignedProposalResponse());
            case RAW_BYTES_RESPONSE -> rawBytes(envelope.getRawBytesResponse());
            case PING_REQUEST,
                    PUB_KEY_REQUEST,
                    SIGN_VOTE_REQUEST,
                    SIGN_PROPOSAL_REQUEST,
                    RAW_BYTES_REQUEST,
                    SUM_NOT_SET -> throw Envelope.wrongDirection(envelope, "reply");
        };
    }

    /** Empty if the bytes do not have the length of a key of this type. */
    static Optional<ConsensusPublicKey> key(KeyType type, ByteString bytes) {
        return bytes.size() == type.publicKeyBytes()
                ? Optional.of(new ConsensusPublicKey(type, bytes))
                : Optional.empty();
    }

    private static PrivvalReply pubKey(PrivvalWire.PubKeyResponse wire) {
        if (wire.hasError()) {
            return error(Answered.PUB_KEY, wire.getError());
        }
        PrivvalWire.PublicKey original = wire.getPubKey();
        Optional<ConsensusPublicKey> key = switch (original.getSumCase()) {
            case ED25519 -> key(KeyType.ED25519, original.getEd25519());
            case SECP256K1 -> key(KeyType.SECP256K1, original.getSecp256K1());
            case BLS12381 ->
                key(KeyType.BLS12_381, original.getBls12381())
                        .or(() -> key(KeyType.SECP256K1_ETH_UNCOMPRESSED, original.getBls12381()));
            case MLDSA65 -> key(KeyType.ML_DSA_65, original.getMldsa65());
            case SECP256K1ETH -> key(KeyType.SECP256K1_ETH, original.getSecp256K1Eth());
            case SUM_NOT_SET -> Optional.empty();
        };
        return new PrivvalReply.PubKey(key, wire.getPubKeyBytes(), wire.getPubKeyType());
    }

    private static PrivvalReply vote(PrivvalWire.SignedVoteResponse wire) throws UndecodableMessageException {
        PrivvalWire.Vote vote = wire.getVote();
        Instant timestamp = WireFields.timestamp(vote.hasTimestamp(), vote.getTimestamp());
        if (wire.hasError()) {
            return error(Answered.VOTE, wire.getError());
        }
        return new PrivvalReply.SignedVote(
                vote.getSignature(),
                timestamp,
                Optional.of(vote.getExtensionSignature()).filter(signature -> !signature.isEmpty()),
                Optional.of(vote.getSecondExtensionSignature()).filter(signature -> !signature.isEmpty()));
    }

    private static PrivvalReply proposal(PrivvalWire.SignedProposalResponse wire) throws UndecodableMessageException {
        PrivvalWire.Proposal proposal = wire.getProposal();
        Instant timestamp = WireFields.timestamp(proposal.hasTimestamp(), proposal.getTimestamp());
        if (wire.hasError()) {
            return error(Answered.PROPOSAL, wire.getError());
        }
        return new PrivvalReply.SignedProposal(proposal.getSignature(), timestamp);
    }

    private static PrivvalReply rawBytes(PrivvalWire.RawBytesResponse wire) {
        return wire.hasError()
                ? error(Answered.RAW_BYTES, wire.getError())
                : new PrivvalReply.RawBytes(wire.getSignature());
    }

    private static PrivvalReply.Error error(Answered answered, PrivvalWire.Error wire) {
        return new PrivvalReply.Error(answered, wire.getCode(), wire.getDescription());
    }

    private static PrivvalWire.Error error(int code, String description) {
        return PrivvalWire.Error.newBuilder()
                .setCode(code)
                .setDescription(PrintableText.truncate(description, MAX_DESCRIPTION_CHARS))
                .build();
    }
}
