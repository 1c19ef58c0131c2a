package io.raftkms.protocol.noise;

import io.raftkms.protocol.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.modes.ChaCha20Poly1305;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.util.Pack;

/**
 * The initiator of {@code Noise_XX_25519_ChaChaPoly_SHA256} without prologue. Names are those of the Noise Protocol
 * Framework, revision 34, section 5. The caller calls each method once, in this order:
 *
 * <pre>
 * writeFirst    -&gt; e
 * readSecond    &lt;- e, ee, s, es
 * writeThird    -&gt; s, se
 * split         the two ciphers for all later messages
 * </pre>
 *
 * <p>As in libp2p, a new static key is generated for each handshake. Each end is identified by the identity key that
 * signs its static key. Confined to one thread.
 */
final class XxHandshake {
    static final int KEY_BYTES = X25519.POINT_SIZE;
    static final int TAG_BYTES = 16;

    private static final byte[] NOTHING = {};

    private final SymmetricState state = new SymmetricState();
    private final KeyPair ownStatic;
    private final KeyPair ownEphemeral;
    private byte[] remoteEphemeral;
    private byte[] remoteStatic;

    /** @param random source of the static key, and then of the ephemeral key */
    XxHandshake(SecureRandom random) {
        ownStatic = new KeyPair(random);
        ownEphemeral = new KeyPair(random);
    }

    byte[] staticKey() {
        return ownStatic.publicKey();
    }

    /** The responder's static key; known after {@link #readSecond}. */
    byte[] remoteStaticKey() {
        return remoteStatic.clone();
    }

    /** The first message has no payload, since it could not be encrypted. */
    byte[] writeFirst() {
        state.mixHash(ownEphemeral.publicKey());
        state.mixHash(NOTHING);
        return ownEphemeral.publicKey();
    }

    /** Returns the responder's payload. */
    byte[] readSecond(byte[] message) throws NoiseException {
        int payloadAt = 2 * KEY_BYTES + TAG_BYTES;
        if (message.length < payloadAt + TAG_BYTES) {
            throw new NoiseException("a handshake message of " + message.length + " bytes is too short");
        }
        remoteEphemeral = Arrays.copyOf(message, KEY_BYTES);
        state.mixHash(remoteEphemeral);
        state.mixKey(ownEphemeral.agree(remoteEphemeral));
        remoteStatic = state.decryptAndHash(Arrays.copyOfRange(message, KEY_BYTES, payloadAt));
        state.mixKey(ownEphemeral.agree(remoteStatic));
        return state.decryptAndHash(Arrays.copyOfRange(message, payloadAt, message.length));
    }

    byte[] writeThird(byte[] payload) throws NoiseException {
        byte[] sealedKey = state.encryptAndHash(ownStatic.publicKey());
        state.mixKey(ownStatic.agree(remoteEphemeral));
        return org.bouncycastle.util.Arrays.concatenate(sealedKey, state.encryptAndHash(payload));
    }

    /** Ends the handshake, and wipes its keys. */
    Ciphers split() {
        Ciphers ciphers = state.split();
        destroy();
        return ciphers;
    }

    void destroy() {
        ownStatic.destroy();
        ownEphemeral.destroy();
        state.destroy();
    }

    /** The result of a handshake: one cipher for each direction. */
    record Ciphers(CipherState toResponder, CipherState toInitiator) {}

    /** An X25519 key for one handshake. */
    static final class KeyPair {
        private final byte[] privateKey = new byte[X25519.SCALAR_SIZE];
        private final byte[] publicKey = new byte[KEY_BYTES];

        KeyPair(SecureRandom random) {
            random.nextBytes(privateKey);
            X25519.scalarMultBase(privateKey, 0, publicKey, 0);
        }

        byte[] publicKey() {
            return publicKey.clone();
        }

        /** @throws NoiseException if the remote key is of low order, which would make the secret predictable */
        byte[] agree(byte[] remoteKey) throws NoiseException {
            byte[] secret = new byte[KEY_BYTES];
            if (!X25519.calculateAgreement(privateKey, 0, remoteKey, 0, secret, 0)) {
                throw new NoiseException("the peer sent a key of low order");
            }
            return secret;
        }

        void destroy() {
            Arrays.fill(privateKey, (byte) 0);
        }
    }

    /** The hash of the handshake so far, and the key derived from all shared secrets so far. */
    static final class SymmetricState {
        /** The name is exactly as long as a hash, so it is used without hashing or padding. */
        private static final String PROTOCOL = "Noise_XX_25519_ChaChaPoly_SHA256";

        private final byte[] chainingKey = PROTOCOL.getBytes(StandardCharsets.US_ASCII);
        private byte[] hash = chainingKey.clone();
        private CipherState cipher;

        SymmetricState() {
            mixHash(NOTHING); // the prologue
        }

        void mixHash(byte[] bytes) {
            hash = Sha256.of(org.bouncycastle.util.Arrays.concatenate(hash, bytes));
        }

        /** Wipes the secret. */
        void mixKey(byte[] secret) {
            HKDFBytesGenerator keys = derive(secret);
            Arrays.fill(secret, (byte) 0);
            destroy();
            keys.generateBytes(chainingKey, 0, chainingKey.length);
            cipher = new CipherState(keys);
        }

        byte[] encryptAndHash(byte[] plaintext) {
            byte[] ciphertext = cipher.encrypt(hash, plaintext);
            mixHash(ciphertext);
            return ciphertext;
        }

        byte[] decryptAndHash(byte[] ciphertext) throws NoiseException {
            byte[] plaintext = cipher.decrypt(hash, ciphertext);
            mixHash(ciphertext);
            return plaintext;
        }

        Ciphers split() {
            HKDFBytesGenerator keys = derive(NOTHING);
            return new Ciphers(new CipherState(keys), new CipherState(keys));
        }

        void destroy() {
            Arrays.fill(chainingKey, (byte) 0);
            if (cipher != null) {
                cipher.destroy();
            }
        }

        /** Noise uses HKDF (RFC 5869) with the chaining key as salt. The library's copies cannot be wiped. */
        private HKDFBytesGenerator derive(byte[] secret) {
            HKDFBytesGenerator keys = new HKDFBytesGenerator(new SHA256Digest());
            keys.init(new HKDFParameters(secret, chainingKey, NOTHING));
            return keys;
        }
    }

    /**
     * ChaCha20-Poly1305 (RFC 8439) for the messages of one direction. The nonce is four zero bytes followed by the
     * message's number as 64 little-endian bits.
     */
    static final class CipherState {
        private static final int NONCE_BYTES = 12;

        private final byte[] key = new byte[KEY_BYTES];
        private long number;

        /** Takes the next 32 bytes of a key derivation. */
        private CipherState(HKDFBytesGenerator keys) {
            keys.generateBytes(key, 0, key.length);
        }

        byte[] encrypt(byte[] associated, byte[] plaintext) {
            try {
                return next(true, associated, plaintext);
            } catch (InvalidCipherTextException e) {
                throw new IllegalStateException("unexpected authentication failure during encryption", e);
            }
        }

        byte[] decrypt(byte[] associated, byte[] ciphertext) throws NoiseException {
            try {
                return next(false, associated, ciphertext);
            } catch (InvalidCipherTextException e) {
                throw new NoiseException("a message failed authentication", e);
            }
        }

        void destroy() {
            Arrays.fill(key, (byte) 0);
        }

        private byte[] next(boolean encrypts, byte[] associated, byte[] input) throws InvalidCipherTextException {
            byte[] nonce = new byte[NONCE_BYTES];
            Pack.longToLittleEndian(number, nonce, NONCE_BYTES - Long.BYTES);
            number = Math.incrementExact(number);
            ChaCha20Poly1305 cipher = new ChaCha20Poly1305();
            cipher.init(encrypts, new AEADParameters(new KeyParameter(key), Byte.SIZE * TAG_BYTES, nonce, associated));
            byte[] output = new byte[cipher.getOutputSize(input.length)];
            cipher.doFinal(output, cipher.processBytes(input, 0, input.length, output, 0));
            return output;
        }
    }
}
