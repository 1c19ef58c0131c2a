package io.raftkms.protocol.signbytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.wire.CanonicalWire;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The content of sign bytes. Two messages have the same sign bytes if and only if they are equal.
 *
 * <p>Sign bytes are {@code varint(length) || body}; the length prefix is part of what is signed. The body is protobuf
 * in ascending field order (CometBFT {@code proto/tendermint/types/canonical.proto}).
 */
public sealed interface CanonicalMessage {
    /** The chain that the bytes are for; may be empty. */
    String chainId();

    /** Height as signed: any 64-bit number. */
    long height();

    /** Round as signed: any 64-bit number. */
    long round();

    /** The exact bytes that are signed, length prefix included. */
    ByteString signBytes();

    /**
     * The position that a signature of these bytes occupies. Empty for an extension, which shares the position of its
     * precommit, and for messages that no validator signs: a vote that is neither prevote nor precommit, a height below
     * 1, a round out of range.
     */
    Optional<HeightRoundStep> at();

    /** False for the forms that only forks sign: a vote without a timestamp, and a proposal with a blob. */
    default boolean isStock() {
        return true;
    }

    /**
     * Parses sign bytes strictly: accepts them only if the parsed message encodes to exactly the same bytes. Unknown or
     * repeated fields, fields out of order, trailing bytes, overlong varints and timestamps out of range are all
     * rejected.
     *
     * @return the message, or empty if the bytes are not canonical sign bytes
     */
    static Optional<CanonicalMessage> parse(ByteString signBytes) {
        Optional<ByteString> body = body(signBytes);
        if (body.isEmpty()) {
            return Optional.empty();
        }
        // Try the most likely kind first, because a failed attempt takes longer than everything else. A proposal begins
        // with field 1 (the type) set to 32. The same bytes can never be read as two kinds of message. A vote has a
        // timestamp in field 5, or else has type 1 or 2. A proposal has type 32 and always has field 6. An extension
        // has no type and at most four fields.
        boolean proposal = body.get().size() > 1
                && body.get().byteAt(0) == 0x08
                && body.get().byteAt(1) == Step.PROPOSAL.messageType();
        List<Function<ByteString, Optional<CanonicalMessage>>> kinds = proposal
                ? List.of(CanonicalMessage::proposal, CanonicalMessage::vote, CanonicalMessage::extension)
                : List.of(CanonicalMessage::vote, CanonicalMessage::proposal, CanonicalMessage::extension);
        for (Function<ByteString, Optional<CanonicalMessage>> kind : kinds) {
            // The protobuf decoder is tolerant, so the parsed message must encode to the same bytes.
            Optional<CanonicalMessage> message = kind.apply(body.get());
            if (message.isPresent() && message.get().signBytes().equals(signBytes)) {
                return message;
            }
        }
        return Optional.empty();
    }

    /**
     * A vote as it is signed: without validator, extension or signatures.
     *
     * @param messageType {@code SignedMsgType}: 1 prevote, 2 precommit
     * @param blockId the block, or {@link BlockId#NIL}
     * @param timestamp from year 1 to year 9999, in nanoseconds; {@link GoTime#ZERO} if the vote is not dated
     * @param dated whether the timestamp is signed. Only a prevote or a precommit can omit it
     */
    public record CanonicalVote(
            int messageType, long height, long round, BlockId blockId, Instant timestamp, String chainId, boolean dated)
            implements CanonicalMessage {
        /** @throws IllegalArgumentException if the timestamp cannot be encoded */
        public CanonicalVote {
            GoTime.requireEncodable(timestamp);
            dated = dated || (messageType != Step.PREVOTE.messageType() && messageType != Step.PRECOMMIT.messageType());
            timestamp = dated ? timestamp : GoTime.ZERO;
        }

        /** Creates a vote whose timestamp is signed. */
        public CanonicalVote(
                int messageType, long height, long round, BlockId blockId, Instant timestamp, String chainId) {
            this(messageType, height, round, blockId, timestamp, chainId, true);
        }

        public static CanonicalVote of(String chainId, Vote vote) {
            return new CanonicalVote(
                    vote.messageType(),
                    vote.height(),
                    vote.round(),
                    vote.blockId(),
                    vote.timestamp(),
                    chainId,
                    vote.dated());
        }

        /** Returns the same vote without a signed timestamp. */
        public CanonicalVote undated() {
            return new CanonicalVote(messageType, height, round, blockId, timestamp, chainId, false);
        }

        @Override
        public boolean isStock() {
            return dated;
        }

        /** True if the votes are equal or differ only in the timestamp. */
        public boolean equalsApartFromTimestamp(CanonicalVote other) {
            return withTimestamp(other.timestamp).equals(other);
        }

        /** Replaces the timestamp. Has no effect on a vote whose timestamp is not signed. */
        public CanonicalVote withTimestamp(Instant other) {
            return new CanonicalVote(messageType, height, round, blockId, other, chainId, dated);
        }

        @Override
        public ByteString signBytes() {
            CanonicalWire.Vote.Builder wire = CanonicalWire.Vote.newBuilder()
                    .setType(messageType)
                    .setHeight(height)
                    .setRound(round)
                    .setChainId(chainId);
            if (dated) {
                wire.setTimestamp(GoTime.toWire(timestamp));
            }
            if (!blockId.isNil()) {
                wire.setBlockId(toWire(blockId));
            }
            return SignBytes.withLength(wire.build());
        }

        @Override
        public Optional<HeightRoundStep> at() {
            if (messageType == Step.PREVOTE.messageType()) {
                return position(height, round, Step.PREVOTE);
            }
            if (messageType == Step.PRECOMMIT.messageType()) {
                return position(height, round, Step.PRECOMMIT);
            }
            return Optional.empty();
        }
    }

    /**
     * A proposal as it is signed. Its type is always 32, whatever type the request has.
     *
     * @param polRound round of the proof of lock, -1 for none
     * @param blockId the block, or {@link BlockId#NIL}
     * @param timestamp from year 1 to year 9999, in nanoseconds
     * @param blobId the blob that goes with the block, or {@link BlockId#NIL}
     */
    public record CanonicalProposal(
            long height, long round, long polRound, BlockId blockId, Instant timestamp, String chainId, BlockId blobId)
            implements CanonicalMessage {
        /** @throws IllegalArgumentException if the timestamp cannot be encoded */
        public CanonicalProposal {
            GoTime.requireEncodable(timestamp);
        }

        /** A proposal without a blob. */
        public CanonicalProposal(
                long height, long round, long polRound, BlockId blockId, Instant timestamp, String chainId) {
            this(height, round, polRound, blockId, timestamp, chainId, BlockId.NIL);
        }

        @Override
        public boolean isStock() {
            return blobId.isNil();
        }

        static CanonicalProposal of(String chainId, Proposal proposal) {
            return new CanonicalProposal(
                    proposal.height(),
                    proposal.round(),
                    proposal.polRound(),
                    proposal.blockId(),
                    proposal.timestamp(),
                    chainId,
                    proposal.blobId());
        }

        @Override
        public ByteString signBytes() {
            CanonicalWire.Proposal.Builder wire = CanonicalWire.Proposal.newBuilder()
                    .setType(Step.PROPOSAL.messageType())
                    .setHeight(height)
                    .setRound(round)
                    .setPolRound(polRound)
                    .setTimestamp(GoTime.toWire(timestamp))
                    .setChainId(chainId);
            if (!blockId.isNil()) {
                wire.setBlockId(toWire(blockId));
            }
            if (!blobId.isNil()) {
                wire.setBlobId(toWire(blobId));
            }
            return SignBytes.withLength(wire.build());
        }

        @Override
        public Optional<HeightRoundStep> at() {
            return position(height, round, Step.PROPOSAL);
        }
    }

    /**
     * A vote extension as it is signed since v0.38, without timestamp, block or type. Signing the same precommit twice
     * with different extensions is allowed, so an extension has no position of its own.
     *
     * @param extension application data, possibly empty
     */
    public record CanonicalExtension(ByteString extension, long height, long round, String chainId)
            implements CanonicalMessage {
        @Override
        public ByteString signBytes() {
            return SignBytes.withLength(CanonicalWire.Extension.newBuilder()
                    .setExtension(extension)
                    .setHeight(height)
                    .setRound(round)
                    .setChainId(chainId)
                    .build());
        }

        @Override
        public Optional<HeightRoundStep> at() {
            return Optional.empty();
        }
    }

    /** The bytes after the length prefix, if the prefix states exactly their length. */
    private static Optional<ByteString> body(ByteString signBytes) {
        try {
            CodedInputStream in = signBytes.newCodedInput();
            int size = in.readRawVarint32();
            int start = in.getTotalBytesRead();
            return size == signBytes.size() - start ? Optional.of(signBytes.substring(start)) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Optional<CanonicalMessage> vote(ByteString body) {
        try {
            CanonicalWire.Vote wire = CanonicalWire.Vote.parseFrom(body);
            return GoTime.fromWire(wire.getTimestamp())
                    .map(time -> new CanonicalVote(
                            wire.getType(),
                            wire.getHeight(),
                            wire.getRound(),
                            fromWire(wire.getBlockId()),
                            time,
                            wire.getChainId(),
                            wire.hasTimestamp()));
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    private static Optional<CanonicalMessage> proposal(ByteString body) {
        try {
            CanonicalWire.Proposal wire = CanonicalWire.Proposal.parseFrom(body);
            return GoTime.fromWire(wire.getTimestamp())
                    .map(time -> new CanonicalProposal(
                            wire.getHeight(),
                            wire.getRound(),
                            wire.getPolRound(),
                            fromWire(wire.getBlockId()),
                            time,
                            wire.getChainId(),
                            fromWire(wire.getBlobId())));
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    private static Optional<CanonicalMessage> extension(ByteString body) {
        try {
            CanonicalWire.Extension wire = CanonicalWire.Extension.parseFrom(body);
            return Optional.of(
                    new CanonicalExtension(wire.getExtension(), wire.getHeight(), wire.getRound(), wire.getChainId()));
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    /** Writes the part set header even if it is empty. The caller omits the block id if it is nil. */
    private static CanonicalWire.BlockId toWire(BlockId blockId) {
        return CanonicalWire.BlockId.newBuilder()
                .setHash(blockId.hash())
                .setPartSetHeader(CanonicalWire.PartSetHeader.newBuilder()
                        // A uint32: the cast keeps the bits, and the sign of the Java int has no meaning.
                        .setTotal((int) blockId.partsTotal())
                        .setHash(blockId.partsHash()))
                .build();
    }

    private static BlockId fromWire(CanonicalWire.BlockId wire) {
        CanonicalWire.PartSetHeader parts = wire.getPartSetHeader();
        return new BlockId(wire.getHash(), Integer.toUnsignedLong(parts.getTotal()), parts.getHash());
    }

    /** The position, if a validator can sign there. */
    private static Optional<HeightRoundStep> position(long height, long round, Step step) {
        if (height < 1 || round < 0 || round > Integer.MAX_VALUE) {
            return Optional.empty();
        }
        return Optional.of(new HeightRoundStep(height, (int) round, step));
    }
}
