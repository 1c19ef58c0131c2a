package io.raftkms.consensus.ledger;

import io.raftkms.protocol.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The file format of snapshots; numbers are big-endian:
///
/// | offset | bytes | content                                     |
/// |--------|-------|---------------------------------------------|
/// | 0      | 8     | magic `RAFTKMSL`                            |
/// | 8      | 4     | format version                              |
/// | 12     | 8     | term of the last entry included             |
/// | 20     | 8     | index of the last entry included            |
/// | 28     | 4     | length n of the state                       |
/// | 32     | n     | state, in the encoding that its hash covers |
/// | 32 + n | 32    | SHA-256 of all bytes before it              |
///
/// A snapshot has exactly one encoding. Every version begins with magic and version; the rest may differ between
/// versions.
public final class SnapshotCodec {
    /** The version of the format that is written and read. */
    public static final int FORMAT_VERSION = 1;

    /**
     * The maximum size of a snapshot in bytes. It allows for the maximum number of keys, each with the longest possible
     * bytes in every reservation.
     */
    public static final int MAX_SNAPSHOT_BYTES = 32 << 20;

    private static final byte[] MAGIC = "RAFTKMSL".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_BYTES = MAGIC.length + Integer.BYTES + 2 * Long.BYTES + Integer.BYTES;

    private SnapshotCodec() {}

    /** Encodes a snapshot. */
    public static byte[] encode(LedgerState state, long term, long index) {
        Snapshot snapshot = new Snapshot(state, term, index);
        byte[] body = StateCodec.encode(snapshot.state());
        ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + body.length + Sha256.BYTES);
        file.put(MAGIC)
                .putInt(FORMAT_VERSION)
                .putLong(term)
                .putLong(index)
                .putInt(body.length)
                .put(body);
        file.put(Sha256.of(file.array(), file.position()));
        return file.array();
    }

    /**
     * Decodes a snapshot.
     *
     * @throws SnapshotFormatException if even one bit differs from what {@link #encode} wrote
     */
    public static Snapshot decode(byte[] bytes) throws SnapshotFormatException {
        ByteBuffer file = ByteBuffer.wrap(bytes);
        checkFormat(file);
        if (bytes.length < HEADER_BYTES + Sha256.BYTES || bytes.length > MAX_SNAPSHOT_BYTES) {
            throw new SnapshotFormatException(
                    SnapshotDefect.DAMAGED,
                    "snapshot has " + bytes.length + " bytes; expected " + (HEADER_BYTES + Sha256.BYTES) + " to "
                            + MAX_SNAPSHOT_BYTES);
        }
        int end = bytes.length - Sha256.BYTES;
        if (!Arrays.equals(Sha256.of(bytes, end), Arrays.copyOfRange(bytes, end, bytes.length))) {
            throw new SnapshotFormatException(SnapshotDefect.DAMAGED, "snapshot does not match its checksum");
        }
        long term = file.getLong();
        long index = file.getLong();
        int length = file.getInt();
        if (length != end - HEADER_BYTES) {
            throw new SnapshotFormatException(
                    SnapshotDefect.MALFORMED,
                    "snapshot contains a state of " + (end - HEADER_BYTES) + " bytes, but its header declares "
                            + length);
        }
        byte[] body = Arrays.copyOfRange(bytes, HEADER_BYTES, end);
        try {
            return new Snapshot(StateCodec.decode(body), term, index);
        } catch (IllegalArgumentException e) {
            boolean newer = StateCodec.ofUnknownVersion(body);
            throw new SnapshotFormatException(
                    newer ? SnapshotDefect.UNKNOWN_VERSION : SnapshotDefect.MALFORMED,
                    "snapshot does not contain a valid ledger: " + e.getMessage(),
                    e);
        }
    }

    private static void checkFormat(ByteBuffer file) throws SnapshotFormatException {
        byte[] magic = new byte[MAGIC.length];
        if (file.remaining() >= MAGIC.length) {
            file.get(magic);
        }
        if (!Arrays.equals(magic, MAGIC)) {
            throw new SnapshotFormatException(SnapshotDefect.NOT_A_SNAPSHOT, "not a ledger snapshot");
        }
        if (file.remaining() < Integer.BYTES) {
            throw new SnapshotFormatException(SnapshotDefect.DAMAGED, "snapshot header is truncated");
        }
        int version = file.getInt();
        if (version != FORMAT_VERSION) {
            throw new SnapshotFormatException(
                    SnapshotDefect.UNKNOWN_VERSION,
                    "snapshot has format version " + Integer.toUnsignedString(version)
                            + "; this version of raftkms supports only "
                            + FORMAT_VERSION);
        }
    }
}
