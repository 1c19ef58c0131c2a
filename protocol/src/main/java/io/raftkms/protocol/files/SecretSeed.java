package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.Bls12381;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.MlDsa65;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.security.auth.Destroyable;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * The bytes of a private key: an Ed25519 seed (RFC 8032), the scalar of a secp256k1 or BLS12-381 key, or an expanded
 * ML-DSA-65 key. Callers always get and pass copies, {@link #destroy()} wipes it, and it never appears in any text.
 * Thread-safe.
 */
public final class SecretSeed implements Destroyable, AutoCloseable {
    /** Length of an Ed25519 seed. */
    public static final int BYTES = 32;

    private final KeyType type;
    private final byte[] bytes;
    private boolean destroyed;

    private SecretSeed(KeyType type, byte[] owned) {
        this.type = type;
        this.bytes = owned;
    }

    /**
     * Creates an Ed25519 seed from a copy of the bytes.
     *
     * @param bytes 32 bytes, which the caller must wipe
     * @throws IllegalArgumentException for any other length
     */
    public static SecretSeed copyOf(byte[] bytes) {
        return copyOf(bytes, 0, bytes.length);
    }

    static SecretSeed copyOf(byte[] bytes, int from, int to) {
        if (to - from != BYTES) {
            throw new IllegalArgumentException("a seed must have " + BYTES + " bytes, not " + (to - from));
        }
        return new SecretSeed(KeyType.ED25519, Arrays.copyOfRange(bytes, from, to));
    }

    /** Creates a secret from a copy of the bytes; empty if they are not a valid private key of this type. */
    public static Optional<SecretSeed> of(KeyType type, byte[] bytes) {
        if (bytes.length != length(type)) {
            return Optional.empty();
        }
        boolean valid = type == KeyType.BLS12_381
                ? Bls12381.isSecret(bytes)
                : publicKey(type, bytes).isPresent();
        return valid ? Optional.of(new SecretSeed(type, bytes.clone())) : Optional.empty();
    }

    /** Length of the private key of a type. */
    static int length(KeyType type) {
        return switch (type) {
            case ED25519 -> BYTES;
            case SECP256K1, SECP256K1_ETH, SECP256K1_ETH_UNCOMPRESSED -> Secp256k1.SECRET_BYTES;
            case BLS12_381 -> Bls12381.SECRET_BYTES;
            case ML_DSA_65 -> MlDsa65.SECRET_BYTES;
        };
    }

    public static SecretSeed random(SecureRandom random) {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        return new SecretSeed(KeyType.ED25519, bytes);
    }

    public static SecretSeed random(KeyType type, SecureRandom random) {
        if (type == KeyType.ML_DSA_65) {
            return new SecretSeed(type, MlDsa65.newSecret(random));
        }
        byte[] bytes = new byte[length(type)];
        Optional<SecretSeed> secret = Optional.empty();
        while (secret.isEmpty()) {
            random.nextBytes(bytes);
            secret = of(type, bytes);
        }
        Arrays.fill(bytes, (byte) 0);
        return secret.get();
    }

    /** Returns the key type. The same bytes represent a different key when used with a different type. */
    public KeyType type() {
        return type;
    }

    /**
     * A copy that the caller wipes after use.
     *
     * @throws IllegalStateException after {@link #destroy()}
     */
    public synchronized byte[] copy() {
        if (destroyed) {
            throw new IllegalStateException("the seed was destroyed");
        }
        return bytes.clone();
    }

    /** Returns an independent copy, which must be destroyed separately. */
    public synchronized SecretSeed duplicate() {
        return new SecretSeed(type, copy());
    }

    public ConsensusPublicKey publicKey() {
        byte[] secret = copy();
        try {
            return publicKey(type, secret).orElseThrow();
        } finally {
            Arrays.fill(secret, (byte) 0);
        }
    }

    /** Splits an Ed25519 key into {@code count} shares, of which {@code threshold} can sign. */
    public List<KeyShare> split(int threshold, int count, SecureRandom random) {
        requireEd25519();
        byte[] seed = copy();
        try {
            return Shares.split(seed, threshold, count, random);
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    private static Optional<ConsensusPublicKey> publicKey(KeyType type, byte[] secret) {
        return switch (type) {
            case ED25519 -> Optional.of(ed25519(secret));
            case SECP256K1, SECP256K1_ETH, SECP256K1_ETH_UNCOMPRESSED -> Secp256k1.publicKey(type, secret);
            case BLS12_381 -> Bls12381.publicKey(secret);
            case ML_DSA_65 -> MlDsa65.publicKey(secret);
        };
    }

    private static ConsensusPublicKey ed25519(byte[] seed) {
        byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(seed, 0, key, 0);
        return new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(key));
    }

    /**
     * The public key of an Ed25519 seed.
     *
     * @throws IllegalStateException if this is the secret of a different key type
     */
    public ConsensusPublicKey ed25519PublicKey() {
        requireEd25519();
        return publicKey();
    }

    /** Throws unless this is an Ed25519 seed. Guards code that cannot use or store any other key type. */
    void requireEd25519() {
        if (type != KeyType.ED25519) {
            throw new IllegalStateException("the secret of a " + type + " key is not an Ed25519 seed");
        }
    }

    /** Compares the type, and the bytes in constant time. */
    public boolean sameAs(SecretSeed other) {
        byte[] mine = copy();
        byte[] theirs = other.copy();
        try {
            return type == other.type && MessageDigest.isEqual(mine, theirs);
        } finally {
            Arrays.fill(mine, (byte) 0);
            Arrays.fill(theirs, (byte) 0);
        }
    }

    @Override
    public synchronized void destroy() {
        Arrays.fill(bytes, (byte) 0);
        destroyed = true;
    }

    @Override
    public synchronized boolean isDestroyed() {
        return destroyed;
    }

    @Override
    public void close() {
        destroy();
    }

    @Override
    public String toString() {
        return "SecretSeed[hidden]";
    }
}
