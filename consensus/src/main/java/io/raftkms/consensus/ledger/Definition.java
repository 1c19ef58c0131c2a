package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;

/**
 * A definition of a chain or a relay, as stored in the ledger. The ledger neither reads nor verifies it, and no signing
 * decision depends on it. A definition can be replaced, but is never deleted.
 *
 * @param name up to 64 letters, digits, hyphens, underscores and dots; the first is a letter
 * @param index log index of the entry that wrote it, starting at 1
 * @param signed the definition with the signature of a member; 1 to {@link #MAX_BYTES} bytes
 */
public record Definition(String name, long index, ByteString signed) {
    /** Enough for the longest public key, and a certificate with an RSA key. */
    public static final int MAX_BYTES = 12 * 1024;

    /** The maximum number of definitions that a ledger can hold; this limits the size of snapshots. */
    public static final int MAX_COUNT = 1024;

    public Definition {
        requireValid(name, signed);
        if (index < 1) {
            throw new IllegalArgumentException("the log index of a definition must be at least 1");
        }
    }

    static void requireValid(String name, ByteString signed) {
        if (!name.matches("[A-Za-z][A-Za-z0-9_.-]{0,63}") || signed.isEmpty() || signed.size() > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "a definition must have a valid name and a size of 1 to " + MAX_BYTES + " bytes");
        }
    }

    @Override
    public String toString() {
        return "definition " + name + " of log entry " + index;
    }
}
