package io.raftkms.protocol;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.Optional;

/**
 * BLS signatures on the curve BLS12-381 as CometBFT uses them: the basic scheme of
 * {@code draft-irtf-cfrg-bls-signature}, public keys in G1, signatures in G2. Public keys are uncompressed points, and
 * signatures are compressed points.
 *
 * <p>The native library {@link Blst} does the work. It is loaded on first use, so a process without a BLS key never
 * loads it. On a host that cannot load it, {@link BouncyBls} computes the same results much more slowly.
 */
public final class Bls12381 {
    /** Length of a private key, a number from 1 to the group order, big-endian. */
    public static final int SECRET_BYTES = 32;

    public static final int SIGNATURE_BYTES = 96;

    private static final byte[] ORDER =
            HexFormat.of().parseHex("73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001");

    /** The runtime initializes this class at its first use. */
    private static final class Loaded {
        static final Optional<String> FAILURE = Blst.load();
        static final BlsLibrary LIBRARY = FAILURE.isEmpty() ? new Blst() : new BouncyBls();
    }

    private Bls12381() {}

    /**
     * Returns whether the secret is above 0 and below the group order. Runs in constant time and does not copy the
     * secret.
     */
    public static boolean isSecret(byte[] secret) {
        if (secret.length != SECRET_BYTES) {
            return false;
        }
        int bits = 0;
        int borrow = 0;
        for (int i = SECRET_BYTES - 1; i >= 0; i--) {
            bits |= secret[i];
            borrow = (Byte.toUnsignedInt(secret[i]) - Byte.toUnsignedInt(ORDER[i]) - borrow) >>> 31;
        }
        return bits != 0 && borrow == 1;
    }

    /** Returns the public key, or empty if the bytes are not a valid private key. */
    public static Optional<ConsensusPublicKey> publicKey(byte[] secret) {
        return isSecret(secret)
                ? Optional.of(new ConsensusPublicKey(KeyType.BLS12_381, Loaded.LIBRARY.publicKey(secret)))
                : Optional.empty();
    }

    /**
     * Signs a message.
     *
     * @throws IllegalArgumentException if the secret is not a valid private key
     */
    public static byte[] sign(byte[] secret, byte[] message) {
        if (!isSecret(secret)) {
            throw new IllegalArgumentException("not a valid BLS12-381 private key");
        }
        return Loaded.LIBRARY.sign(secret, message);
    }

    /**
     * Returns a warning for the operator if this host cannot load the native library. This method loads the library, so
     * call it only for a BLS key.
     */
    public static Optional<String> slownessWarning() {
        return Loaded.FAILURE.map(
                cause -> "BLS signing is slow on this host because the blst library cannot be loaded: " + cause);
    }

    /**
     * Returns a verifier for one public key. If the key is not a point of the group, the verifier rejects every
     * signature.
     *
     * @throws IllegalArgumentException if the key has a different type
     */
    static SignatureVerifier verifier(ConsensusPublicKey key) {
        ByteString point = key.bytesOf(KeyType.BLS12_381);
        return (bytes, signature) -> signature.size() == SIGNATURE_BYTES
                && Loaded.LIBRARY.verifies(point, bytes.toByteArray(), signature.toByteArray());
    }
}
