package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Envelope.WireCheck;
import io.raftkms.protocol.privval.Envelope.WireFields;
import io.raftkms.protocol.privval.PrivvalRequest.Ping;
import io.raftkms.protocol.privval.PrivvalRequest.PubKey;
import io.raftkms.protocol.privval.PrivvalRequest.RawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignProposal;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.privval.wire.PrivvalWire;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.protocol.signbytes.wire.CanonicalWire;
import java.io.IOException;
import java.util.Optional;

/**
 * Encodes and decodes the requests of validator nodes, with one schema for all dialects. Bodies have no length
 * prefix.
 */
public final class RequestCodec {
    private RequestCodec() {}

    /**
     * Decodes a request. Ignores unknown fields and reads absent ones as Go does. Checks nothing else: see {@link
     * RequestLimits}.
     *
     * @throws UndecodableMessageException if the body is not a request
     */
    public static PrivvalRequest decode(byte[] body) throws UndecodableMessageException {
        PrivvalWire.Message envelope = Envelope.read(body);
        return switch (envelope.getSumCase()) {
            case PUB_KEY_REQUEST -> new PubKey(envelope.getPubKeyRequest().getChainId());
            case SIGN_VOTE_REQUEST -> signVote(envelope.getSignVoteRequest());
            case SIGN_PROPOSAL_REQUEST -> signProposal(envelope.getSignProposalRequest());
            case PING_REQUEST ->
                new Ping(Fields.bytes(ByteString.copyFrom(body), PrivvalWire.Message.PING_REQUEST_FIELD_NUMBER));
            case RAW_BYTES_REQUEST -> new RawBytes(envelope.getRawBytesRequest());
            case PUB_KEY_RESPONSE,
                    SIGNED_VOTE_RESPONSE,
                    SIGNED_PROPOSAL_RESPONSE,
                    PING_RESPONSE,
                    RAW_BYTES_RESPONSE,
                    SUM_NOT_SET -> throw Envelope.wrongDirection(envelope, "request");
        };
    }

    /**
     * Decodes raw bytes in Celestia's layout, or returns empty if the message has a different layout. Members and
     * relays use this layout to forward the raw bytes of every network. A CometBFT v1 request may match it by accident,
     * but then it lacks the bytes and the unique id, which every allow-list requires.
     */
    public static Optional<SignRawBytes> celestia(RawBytes request) {
        try {
            WireCheck.check(request.body().toByteArray(), CanonicalWire.RawBytes.getDescriptor());
            CanonicalWire.RawBytes wire = CanonicalWire.RawBytes.parseFrom(request.body());
            return Optional.of(new SignRawBytes(wire.getChainId(), wire.getRawBytes(), wire.getUniqueId()));
        } catch (IOException | UndecodableMessageException _) {
            return Optional.empty();
        }
    }

    /**
     * Writes a request as a Go node does: block id and timestamp are always present. The only difference is that a vote
     * names no validator.
     *
     * @throws IllegalArgumentException if a timestamp is outside the years 1 to 9999
     */
    public static byte[] encode(PrivvalRequest request) {
        return encode(request, ByteString.EMPTY);
    }

    /**
     * Writes a request as a Go node does: block id and timestamp are always present.
     *
     * @param validatorAddress the validator that a vote names; every real node sends 20 bytes, although only other
     *     signers read them
     * @throws IllegalArgumentException if a timestamp is outside the years 1 to 9999
     */
    public static byte[] encode(PrivvalRequest request, ByteString validatorAddress) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        switch (request) {
            case PubKey(String chainId) -> envelope.getPubKeyRequestBuilder().setChainId(chainId);
            case SignVote sign ->
                envelope.getSignVoteRequestBuilder()
                        .setVote(toWire(sign.vote(), validatorAddress))
                        .setChainId(sign.chainId())
                        .setSkipExtensionSigning(sign.skipExtensionSigning());
            case SignProposal sign -> {
                envelope.getSignProposalRequestBuilder()
                        .setProposal(toWire(sign.proposal()))
                        .setChainId(sign.chainId());
                BlockId blob = sign.proposal().blobId();
                if (!blob.isNil()) {
                    ByteString field = Fields.of(8, WireFields.toWire(blob).toByteString());
                    return Fields.append(envelope.build().toByteString(), field, 5, 1)
                            .toByteArray();
                }
            }
            case RawBytes(ByteString body) -> envelope.setRawBytesRequest(body);
            case SignRawBytes sign -> envelope.setRawBytesRequest(body(sign));
            case Ping(ByteString body) -> {
                return Fields.of(PrivvalWire.Message.PING_REQUEST_FIELD_NUMBER, body)
                        .toByteArray();
            }
        }
        return envelope.build().toByteArray();
    }

    /** Decodes a block id. An empty message decodes to {@link BlockId#NIL}. */
    public static BlockId blockId(ByteString message) throws UndecodableMessageException {
        ByteString parts = Fields.bytes(message, 2);
        return new BlockId(
                ByteString.copyFrom(Fields.bytes(message, 1).toByteArray()),
                Integer.toUnsignedLong((int) Fields.number(parts, 1)),
                ByteString.copyFrom(Fields.bytes(parts, 2).toByteArray()));
    }

    /** Writes the inner message of a request for raw bytes, which {@link #celestia} reads. */
    public static ByteString body(SignRawBytes request) {
        return CanonicalWire.RawBytes.newBuilder()
                .setChainId(request.chainId())
                .setRawBytes(request.rawBytes())
                .setUniqueId(request.uniqueId())
                .build()
                .toByteString();
    }

    private static SignVote signVote(PrivvalWire.SignVoteRequest wire) throws UndecodableMessageException {
        PrivvalWire.Vote vote = wire.getVote();
        return new SignVote(
                wire.getChainId(),
                new Vote(
                        vote.getType(),
                        vote.getHeight(),
                        vote.getRound(),
                        WireFields.fromWire(vote.getBlockId()),
                        WireFields.timestamp(vote.hasTimestamp(), vote.getTimestamp()),
                        vote.getExtension()),
                wire.getSkipExtensionSigning());
    }

    private static SignProposal signProposal(PrivvalWire.SignProposalRequest wire) throws UndecodableMessageException {
        PrivvalWire.Proposal proposal = wire.getProposal();
        return new SignProposal(
                wire.getChainId(),
                new Proposal(
                        proposal.getHeight(),
                        proposal.getRound(),
                        proposal.getPolRound(),
                        WireFields.fromWire(proposal.getBlockId()),
                        WireFields.timestamp(proposal.hasTimestamp(), proposal.getTimestamp())));
    }

    private static PrivvalWire.Vote toWire(Vote vote, ByteString validatorAddress) {
        return PrivvalWire.Vote.newBuilder()
                .setType(vote.messageType())
                .setHeight(vote.height())
                .setRound(vote.round())
                .setBlockId(WireFields.toWire(vote.blockId()))
                .setTimestamp(GoTime.toWire(vote.timestamp()))
                .setValidatorAddress(validatorAddress)
                .setExtension(vote.extension())
                .setSecondExtension(vote.secondExtension().orElse(ByteString.EMPTY))
                .build();
    }

    static PrivvalWire.Proposal toWire(Proposal proposal) {
        return PrivvalWire.Proposal.newBuilder()
                .setType(Step.PROPOSAL.messageType())
                .setHeight(proposal.height())
                .setRound(proposal.round())
                .setPolRound(proposal.polRound())
                .setBlockId(WireFields.toWire(proposal.blockId()))
                .setTimestamp(GoTime.toWire(proposal.timestamp()))
                .build();
    }
}
