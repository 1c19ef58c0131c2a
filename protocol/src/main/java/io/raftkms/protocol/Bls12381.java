package io.raftkms.protocol;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.Optional;

/**
 * BLS signatures on the curve BLS12-381 as CometBFT uses them: the basic scheme of {@code
 * draft-irtf-cfrg-bls-signature}, public keys in G1, signatures in G2. Public keys are uncompressed points, signatures
 * compressed ones.
 *
 * <p>The native library {@link Blst} does the work. It is loaded at the first calculation, so a process without a BLS
 * key does not pay for it. On a host that cannot load it, {@link BouncyBls} gives the same results, far more slowly.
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

    /** Whether the secret is above 0 and below the group order. Takes constant time and makes no copy. */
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

    /** The public key; empty if this is no secret. */
    public static Optional<ConsensusPublicKey> publicKey(byte[] secret) {
        return isSecret(secret)
                ? Optional.of(new ConsensusPublicKey(KeyType.BLS12_381, Loaded.LIBRARY.publicKey(secret)))
                : Optional.empty();
    }

    /**
     * Signs a message.
     *
     * @throws IllegalArgumentException if the secret has no public key
     */
    public static byte[] sign(byte[] secret, byte[] message) {
        if (!isSecret(secret)) {
            throw new IllegalArgumentException("not a valid BLS12-381 private key");
        }
        return Loaded.LIBRARY.sign(secret, message);
    }

    /**
     * A warning for the operator if this host cannot load the native library; else empty. Loads the library, so call it
     * only for a BLS key.
     */
    public static Optional<String> slownessWarning() {
        return Loaded.FAILURE.map(
                cause -> "BLS signing is slow on this host because the blst library cannot be loaded: " + cause);
    }

    /**
     * Verifies signatures under one public key. No signature verifies under bytes that are not a point of the group.
     *
     * @throws IllegalArgumentException for a key of another type
     */
    static SignatureVerifier verifier(ConsensusPublicKey key) {
        ByteString point = key.bytesOf(KeyType.BLS12_381);
        return (bytes, signature) -> signature.size() == SIGNATURE_BYTES
                && Loaded.LIBRARY.verifies(point, bytes.toByteArray(), signature.toByteArray());
    }
}
