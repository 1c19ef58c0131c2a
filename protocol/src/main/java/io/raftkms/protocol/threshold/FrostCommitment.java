package io.raftkms.protocol.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.threshold.Point.Comb;

/**
 * The public commitment to a signer's nonces. Creating or decoding a commitment takes longer than the {@code Session}
 * that uses it.
 */
public final class FrostCommitment {
    final int index;
    final Point hiding;
    final Comb binding;
    final ByteString bytes;

    FrostCommitment(int index, Point hiding, Point binding, ByteString bytes) {
        this.index = index;
        this.hiding = hiding;
        this.binding = new Comb(binding);
        this.bytes = bytes;
    }

    /** Reads and checks the {@link #bytes} that the holder of the share with this index sent. */
    public static FrostCommitment of(int index, ByteString bytes) {
        if (bytes.size() != 2 * Scalars.BYTES) {
            throw new IllegalArgumentException("a commitment must have 64 bytes, not " + bytes.size());
        }
        return new FrostCommitment(
                index,
                Point.decode(bytes.substring(0, Scalars.BYTES)),
                Point.decode(bytes.substring(Scalars.BYTES)),
                bytes);
    }

    public int index() {
        return index;
    }

    /** Returns the encoded hiding point, followed by the encoded binding point. */
    public ByteString bytes() {
        return bytes;
    }
}
