package io.raftkms.consensus.ledger;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkms.consensus.ledger.wire.EntryRecord;
import io.raftkms.consensus.rule.KnownVersions;
import java.util.Arrays;

/**
 * Encodes and decodes log entries. An entry has exactly one encoding, and decoding rejects everything else, so all
 * members that can decode an entry decode it to the same value.
 */
public final class CommandCodec {
    /** The maximum size in bytes of an entry with a {@link Definition}, which is the largest kind of entry. */
    public static final int MAX_ENTRY_BYTES = Definition.MAX_BYTES + 256;

    /** The maximum size of any other entry; well above the longest chain id, sign bytes and key combined. */
    private static final int MAX_BYTES_WITHOUT_DEFINITION = 4096;

    /** The maximum size of an entry of version 1, which supports only short keys. */
    private static final int MAX_BYTES_OF_VERSION_1 = 2048;

    private CommandCodec() {}

    /** Encodes a command as an entry of the first version that can hold it. */
    public static byte[] encode(Command command) {
        return encode(new Entry(command.firstVersion(), command));
    }

    /** Encodes an entry, possibly of an older version. */
    public static byte[] encode(Entry entry) {
        EntryRecord.Builder wire = EntryRecord.newBuilder().setVersion(entry.version());
        CommandRecords.put(entry.command(), wire);
        return wire.build().toByteArray();
    }

    /**
     * Decodes an entry.
     *
     * @throws UnknownEntryException if it is longer than {@link #MAX_ENTRY_BYTES}, of an unknown version or kind, holds
     *     a field or value that this program does not know, or is not encoded exactly as {@link #encode(Entry)} would
     */
    public static Entry decode(byte[] bytes) throws UnknownEntryException {
        requireAtMost(MAX_ENTRY_BYTES, bytes);
        EntryRecord wire = parse(bytes);
        if (!KnownVersions.includes(wire.getVersion())) {
            throw new UnknownEntryException("entry has version " + Integer.toUnsignedString(wire.getVersion())
                    + "; this version of raftkms supports 1 to " + KnownVersions.newest());
        }
        if (!wire.hasDefine()) {
            requireAtMost(MAX_BYTES_WITHOUT_DEFINITION, bytes);
        }
        if (wire.getVersion() == 1) {
            requireAtMost(MAX_BYTES_OF_VERSION_1, bytes);
        }
        try {
            Entry entry = new Entry(wire.getVersion(), CommandRecords.command(wire));
            if (!Arrays.equals(encode(entry), bytes)) {
                throw new UnknownEntryException("entry contains unknown fields or is not canonically encoded");
            }
            return entry;
        } catch (IllegalArgumentException e) {
            throw new UnknownEntryException("entry contains an invalid value: " + e.getMessage(), e);
        }
    }

    private static void requireAtMost(int most, byte[] bytes) throws UnknownEntryException {
        if (bytes.length > most) {
            throw new UnknownEntryException("entry has " + bytes.length + " bytes, more than the limit of " + most);
        }
    }

    private static EntryRecord parse(byte[] bytes) throws UnknownEntryException {
        try {
            return EntryRecord.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new UnknownEntryException("entry is not a command: " + e.getMessage(), e);
        }
    }
}
