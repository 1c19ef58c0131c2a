package io.raftkms.protocol.hostkey;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;

/**
 * The key with which a member decrypts pushed keys. The scheme is HPKE (RFC 9180) in base mode, with X25519,
 * HKDF-SHA256 and ChaCha20-Poly1305. The key is kept only in memory, so a recorded push cannot be decrypted with a
 * stolen disk. Thread-safe.
 */
public final class SealingKey {
    private static final int KEY_BYTES = 32;
    private static final int TAG_BYTES = 16;
    private static final byte[] INFO = "raftkms pushed keys v1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NO_ASSOCIATED_DATA = {};

    private final AsymmetricCipherKeyPair pair;

    public SealingKey(SecureRandom random) {
        byte[] seed = new byte[KEY_BYTES];
        random.nextBytes(seed);
        pair = suite().deriveKeyPair(seed);
        Arrays.fill(seed, (byte) 0);
    }

    public ByteString publicKey() {
        return ByteString.copyFrom(suite().serializePublicKey(pair.getPublic()));
    }

    /**
     * Returns the encapsulated key, followed by the ciphertext.
     *
     * @throws IllegalArgumentException if the receiver's key is not a usable X25519 key
     */
    public static ByteString seal(ByteString receiver, byte[] plain, SecureRandom random) {
        HPKE suite = suite();
        try {
            HPKEContextWithEncapsulation context = suite.setupBaseS(
                    suite.deserializePublicKey(receiver.toByteArray()), INFO, new SealingKey(random).pair);
            return ByteString.copyFrom(context.getEncapsulation())
                    .concat(ByteString.copyFrom(context.seal(NO_ASSOCIATED_DATA, plain)));
        } catch (InvalidCipherTextException | IllegalStateException e) {
            throw new IllegalArgumentException("the receiver's encryption key is invalid", e);
        }
    }

    /** Returns the plaintext, which the caller wipes; empty if the message is damaged or was sealed for another key. */
    public Optional<byte[]> open(ByteString sealed) {
        if (sealed.size() < KEY_BYTES + TAG_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(suite().setupBaseR(sealed.substring(0, KEY_BYTES).toByteArray(), pair, INFO)
                    .open(NO_ASSOCIATED_DATA, sealed.substring(KEY_BYTES).toByteArray()));
        } catch (InvalidCipherTextException | IllegalStateException _) {
            // Bouncy Castle throws IllegalStateException for a point of small order.
            return Optional.empty();
        }
    }

    /** An instance keeps state, so threads cannot share it. */
    private static HPKE suite() {
        return new HPKE(HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_CHACHA20_POLY1305);
    }
}
