package io.raftkms.protocol.signbytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalExtension;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.wire.CanonicalWire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;

/**
 * Encodes the exact bytes that a consensus key signs. Other classes decide whether a request may be signed, so partly
 * filled block ids and unknown types are encoded as CometBFT would encode them.
 *
 * <p>Ed25519 signs these bytes directly; secp256k1 signs their SHA-256.
 */
public final class SignBytes {
    /** The prefix of Celestia's raw bytes (CIP-40). */
    private static final ByteString CELESTIA_DOMAIN = ByteString.copyFromUtf8("COMET::RAW_BYTES::SIGN");

    private SignBytes() {}

    /** @throws IllegalArgumentException if the timestamp is outside the years 1 to 9999 */
    public static ByteString vote(String chainId, Vote vote) {
        return CanonicalVote.of(chainId, vote).signBytes();
    }

    /** @throws IllegalArgumentException if the timestamp is outside the years 1 to 9999 */
    public static ByteString proposal(String chainId, Proposal proposal) {
        return CanonicalProposal.of(chainId, proposal).signBytes();
    }

    /** @param extension application data; an empty extension is signed too */
    public static ByteString extension(String chainId, long height, int round, ByteString extension) {
        return new CanonicalExtension(extension, height, round, chainId).signBytes();
    }

    /**
     * Celestia's raw bytes: a fixed text, a varint length and the encoded request. Read as a length-prefixed message,
     * the text has an invalid wire type, so these bytes can never equal those of a vote, proposal or extension.
     *
     * @throws IllegalArgumentException if any of the three is empty
     */
    public static ByteString celestiaRawBytes(String chainId, ByteString rawBytes, String uniqueId) {
        if (chainId.isEmpty() || rawBytes.isEmpty() || uniqueId.isEmpty()) {
            throw new IllegalArgumentException("the chain id, the raw bytes and the unique id must not be empty");
        }
        return CELESTIA_DOMAIN.concat(withLength(CanonicalWire.RawBytes.newBuilder()
                .setChainId(chainId)
                .setRawBytes(rawBytes)
                .setUniqueId(uniqueId)
                .build()));
    }

    /** Returns the message after the prefix of Celestia's raw bytes, or empty if the bytes do not have that form. */
    public static Optional<ByteString> fieldsOfCelestiaRawBytes(ByteString bytes) {
        if (!bytes.startsWith(CELESTIA_DOMAIN)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    bytes.substring(CELESTIA_DOMAIN.size()).newCodedInput().readBytes());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * Puts the varint length in front of a canonical body. It is part of the signed bytes; all versions keep it for the
     * sake of old hardware signers.
     */
    static ByteString withLength(MessageLite message) {
        int size = message.getSerializedSize();
        byte[] bytes = new byte[CodedOutputStream.computeUInt32SizeNoTag(size) + size];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeUInt32NoTag(size);
            message.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the message to an array of the computed size", e);
        }
        out.checkNoSpaceLeft();
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /**
     * A vote that a validator node asks to have signed: contains exactly the fields that are signed.
     * {@code RequestLimits} checks them, not this class.
     *
     * @param messageType {@code SignedMsgType}: 1 prevote, 2 precommit; anything else is refused before signing
     * @param height block height
     * @param round round
     * @param blockId the block voted for, or {@link BlockId#NIL}
     * @param timestamp the node's time, with nanosecond precision
     * @param extension application data of a precommit, empty if none
     * @param dated false on a network that signs votes without a timestamp
     * @param secondExtension bytes of a precommit that are signed unchanged; present only on a network that has them
     */
    public record Vote(
            int messageType,
            long height,
            int round,
            BlockId blockId,
            Instant timestamp,
            ByteString extension,
            boolean dated,
            Optional<ByteString> secondExtension) {
        /** A vote of upstream CometBFT. */
        public Vote(int messageType, long height, int round, BlockId blockId, Instant timestamp, ByteString extension) {
            this(messageType, height, round, blockId, timestamp, extension, true, Optional.empty());
        }

        /** Only a precommit for a block can have extensions. */
        public boolean isPrecommitForBlock() {
            return messageType == Step.PRECOMMIT.messageType() && !blockId.isNil();
        }

        public Vote withTimestamp(Instant other) {
            return new Vote(messageType, height, round, blockId, other, extension, dated, secondExtension);
        }

        public Vote undated() {
            return new Vote(messageType, height, round, blockId, GoTime.ZERO, extension, false, secondExtension);
        }

        public Vote withSecondExtension(ByteString bytes) {
            return new Vote(messageType, height, round, blockId, timestamp, extension, dated, Optional.of(bytes));
        }
    }

    /**
     * A proposal that a validator node asks to have signed: contains exactly the fields that are signed. The type in
     * the request is not one of them, because the type of a canonical proposal is always 32.
     *
     * @param height block height
     * @param round round
     * @param polRound round of the proof of lock, -1 for none
     * @param blockId the block proposed
     * @param timestamp the node's time, with nanosecond precision
     * @param blobId the blob that goes with the block; {@link BlockId#NIL} on a network without blobs
     */
    public record Proposal(long height, int round, int polRound, BlockId blockId, Instant timestamp, BlockId blobId) {
        /** A proposal of upstream CometBFT. */
        public Proposal(long height, int round, int polRound, BlockId blockId, Instant timestamp) {
            this(height, round, polRound, blockId, timestamp, BlockId.NIL);
        }

        public Proposal withBlobId(BlockId other) {
            return new Proposal(height, round, polRound, blockId, timestamp, other);
        }
    }
}
