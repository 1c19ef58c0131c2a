package io.raftkms.protocol.secretconnection;

import java.security.SecureRandom;
import java.util.Arrays;
import javax.security.auth.Destroyable;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * The X25519 key of one end for one connection. It is used for one key agreement and wiped right after it, so that a
 * key stolen later cannot decrypt recorded traffic. Confined to one thread.
 */
public final class EphemeralKey implements Destroyable {
    /** Length of the private key, the public key and the secret that two of them share (RFC 7748). */
    public static final int KEY_BYTES = X25519.SCALAR_SIZE;

    private final byte[] privateKey;
    private final byte[] publicKey = new byte[KEY_BYTES];
    private boolean destroyed;

    private EphemeralKey(byte[] ownedPrivateKey) {
        privateKey = ownedPrivateKey;
        X25519.scalarMultBase(privateKey, 0, publicKey, 0);
    }

    public static EphemeralKey generate(SecureRandom random) {
        byte[] privateKey = new byte[KEY_BYTES];
        random.nextBytes(privateKey);
        return new EphemeralKey(privateKey);
    }

    /**
     * A given key, for replaying recorded handshakes. Never use a key twice: both connections would have the same key
     * stream.
     *
     * @param privateKey 32 bytes, copied
     */
    public static EphemeralKey fromPrivateKey(byte[] privateKey) {
        if (privateKey.length != KEY_BYTES) {
            throw new IllegalArgumentException(
                    "an X25519 private key must have " + KEY_BYTES + " bytes, not " + privateKey.length);
        }
        return new EphemeralKey(privateKey.clone());
    }

    public byte[] publicKey() {
        return publicKey.clone();
    }

    /**
     * Computes the secret shared with the peer. This key is wiped even if that fails.
     *
     * @param peerPublicKey 32 bytes
     * @return 32 bytes, for the caller to wipe
     * @throws SecretConnectionException if the peer's key is of low order, which would make the secret predictable
     * @throws IllegalStateException if this key was used before
     */
    byte[] agree(byte[] peerPublicKey) throws SecretConnectionException {
        if (destroyed) {
            throw new IllegalStateException("an ephemeral key can be used for only one connection");
        }
        byte[] secret = new byte[KEY_BYTES];
        // False if the result is all zero; the check has no branches (RFC 7748, section 6.1).
        boolean contributed = X25519.calculateAgreement(privateKey, 0, peerPublicKey, 0, secret, 0);
        destroy();
        if (!contributed) {
            throw new SecretConnectionException(
                    SecretConnectionException.Reason.LOW_ORDER_POINT, "the peer's ephemeral key is of low order");
        }
        return secret;
    }

    /** Wipes the private key; the public key stays readable. */
    @Override
    public void destroy() {
        destroyed = true;
        Arrays.fill(privateKey, (byte) 0);
    }

    @Override
    public boolean isDestroyed() {
        return destroyed;
    }

    /** Shows no key, not even the public one: that would identify recorded traffic. */
    @Override
    public String toString() {
        return "EphemeralKey";
    }
}
