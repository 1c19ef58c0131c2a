package io.raftkms.protocol.secretconnection;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/**
 * Derives the challenge and the frame keys from the X25519 secret and the two ephemeral public keys. Both ends get the
 * same values because they first sort the public keys as unsigned bytes. The end with the lower key receives with the
 * first frame key and sends with the second. Labels and order are those of CometBFT's {@code
 * p2p/conn/secret_connection.go}, unchanged since Tendermint v0.33.
 */
final class KeyDerivation {
    static final int CHALLENGE_BYTES = 32;
    static final int FRAME_KEY_BYTES = 32;

    /** Two frame keys, and a third part that has been unused since Tendermint v0.33. */
    static final int KEY_MATERIAL_BYTES = 96;

    private static final String PROTOCOL = "TENDERMINT_SECRET_CONNECTION_TRANSCRIPT_HASH";
    private static final byte[] KEY_INFO =
            "TENDERMINT_SECRET_CONNECTION_KEY_AND_CHALLENGE_GEN".getBytes(StandardCharsets.US_ASCII);

    private KeyDerivation() {}

    /**
     * Derives the keys of this end. The caller wipes the secret.
     *
     * @param secret the 32-byte result of X25519
     * @param localPublicKey this end's ephemeral public key
     * @param remotePublicKey the other end's ephemeral public key, which differs from it
     */
    static SessionKeys derive(byte[] secret, byte[] localPublicKey, byte[] remotePublicKey) {
        boolean localIsLeast = isLocalSmaller(localPublicKey, remotePublicKey);
        byte[] lower = localIsLeast ? localPublicKey : remotePublicKey;
        byte[] upper = localIsLeast ? remotePublicKey : localPublicKey;
        byte[] challenge = challenge(lower, upper, secret);
        byte[] material = keyMaterial(secret);
        try {
            byte[] first = Arrays.copyOfRange(material, 0, FRAME_KEY_BYTES);
            byte[] second = Arrays.copyOfRange(material, FRAME_KEY_BYTES, 2 * FRAME_KEY_BYTES);
            return localIsLeast ? new SessionKeys(challenge, second, first) : new SessionKeys(challenge, first, second);
        } finally {
            Arrays.fill(material, (byte) 0);
        }
    }

    /** True if the local key sorts before the remote one, compared as unsigned bytes. */
    static boolean isLocalSmaller(byte[] localPublicKey, byte[] remotePublicKey) {
        return Arrays.compareUnsigned(localPublicKey, remotePublicKey) < 0;
    }

    /** HKDF-SHA256 without salt. The library makes copies of the secret that cannot be wiped. */
    static byte[] keyMaterial(byte[] secret) {
        HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
        hkdf.init(new HKDFParameters(secret, null, KEY_INFO));
        byte[] material = new byte[KEY_MATERIAL_BYTES];
        hkdf.generateBytes(material, 0, material.length);
        return material;
    }

    private static byte[] challenge(byte[] lower, byte[] upper, byte[] secret) {
        MerlinTranscript transcript = new MerlinTranscript(PROTOCOL);
        transcript.append("EPHEMERAL_LOWER_PUBLIC_KEY", lower);
        transcript.append("EPHEMERAL_UPPER_PUBLIC_KEY", upper);
        transcript.append("DH_SECRET", secret);
        byte[] challenge = transcript.extract("SECRET_CONNECTION_MAC", CHALLENGE_BYTES);
        transcript.wipe();
        return challenge;
    }

    /**
     * The result of one handshake from the view of one end. The frame keys are secret; wipe them after use.
     *
     * @param challenge 32 bytes that each end signs with its identity key; not secret by itself
     * @param sendKey the 32-byte key for frames that this end sends
     * @param receiveKey the 32-byte key for frames that this end receives
     */
    @SuppressWarnings("ArrayRecordComponent") // exposes the arrays, so that wipe() clears them for callers too
    record SessionKeys(byte[] challenge, byte[] sendKey, byte[] receiveKey) {
        void wipe() {
            Arrays.fill(sendKey, (byte) 0);
            Arrays.fill(receiveKey, (byte) 0);
        }

        /** Shows no values. */
        @Override
        public String toString() {
            return "SessionKeys";
        }
    }
}
