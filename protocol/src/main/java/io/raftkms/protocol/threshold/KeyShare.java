package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One member's share of an Ed25519 key. It is secret, and never appears in any text. It cannot be wiped, because the
 * library's scalars are immutable.
 *
 * <p>Ed25519 signs with a scalar, which is a hash of the seed in a key file. Signatures need only shares of the scalar.
 * A share created by {@link Shares#split} also contains shares of the two halves of the seed, because other signers
 * need the seed to read a reconstructed key.
 */
public final class KeyShare {
    /** The highest share index. Indices start at 1. */
    public static final int HIGHEST_INDEX = 255;

    /** How many values a share has if it includes the seed. */
    static final int WITH_SEED = 3;

    private final ConsensusPublicKey publicKey;
    private final int threshold;
    private final int index;
    private final long generation;
    private final List<Scalar> values;
    private final ByteString publicShare;

    KeyShare(ConsensusPublicKey publicKey, int threshold, int index, long generation, List<Scalar> values) {
        if (publicKey.type() != KeyType.ED25519) {
            throw new IllegalArgumentException(
                    "only Ed25519 keys can be split into shares, but this is a " + publicKey.type() + " key");
        }
        if (threshold < 2 || threshold > HIGHEST_INDEX || index < 1 || index > HIGHEST_INDEX || generation < 1) {
            throw new IllegalArgumentException(
                    "invalid key share: index " + index + ", generation " + generation + ", threshold " + threshold);
        }
        this.publicKey = publicKey;
        this.threshold = threshold;
        this.index = index;
        this.generation = generation;
        this.values = List.copyOf(values);
        this.publicShare = Point.baseTimes(values.getFirst()).encode();
    }

    /**
     * Reads a share.
     *
     * @param value the result of {@link #value}, or the 32 bytes of a Horcrux shard; the caller wipes it
     * @throws IllegalArgumentException if the value or a number is not valid
     */
    public static KeyShare of(ConsensusPublicKey publicKey, int threshold, int index, long generation, byte[] value) {
        return new KeyShare(publicKey, threshold, index, generation, decode(value));
    }

    /** The public key of the whole key. */
    public ConsensusPublicKey publicKey() {
        return publicKey;
    }

    /** The number of shares needed to sign. */
    public int threshold() {
        return threshold;
    }

    /** The index of this share, starting at 1. */
    public int index() {
        return index;
    }

    /**
     * The generation, which is 1 after a split and increases with each resharing. Shares of different generations
     * cannot be combined.
     */
    public long generation() {
        return generation;
    }

    /**
     * The base point multiplied by the share. Other members use it to check that key shares match, and to identify the
     * sender of an invalid signature share.
     */
    public ByteString publicShare() {
        return publicShare;
    }

    /** Encodes the secret for storage in a file. The caller must wipe the result. */
    public byte[] value() {
        return encode(values);
    }

    Scalar secret() {
        return values.getFirst();
    }

    List<Scalar> values() {
        return values;
    }

    static byte[] encode(List<Scalar> values) {
        byte[] bytes = new byte[values.size() * Scalars.BYTES];
        for (int i = 0; i < values.size(); i++) {
            System.arraycopy(values.get(i).toByteArray(), 0, bytes, i * Scalars.BYTES, Scalars.BYTES);
        }
        return bytes;
    }

    static List<Scalar> decode(byte[] bytes) {
        if (bytes.length != Scalars.BYTES && bytes.length != WITH_SEED * Scalars.BYTES) {
            throw new IllegalArgumentException("a key share must have 32 or 96 bytes, not " + bytes.length);
        }
        List<Scalar> values = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += Scalars.BYTES) {
            byte[] one = Arrays.copyOfRange(bytes, from, from + Scalars.BYTES);
            values.add(Scalars.of(one));
            Arrays.fill(one, (byte) 0);
        }
        return values;
    }

    @Override
    public String toString() {
        return "KeyShare[index " + index + ", generation " + generation + "]";
    }
}
