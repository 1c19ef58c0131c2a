package io.raftkms.protocol.files;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * The expanded form of an Ed25519 key, which tmkms can read: base64 of the scalar, followed by the 32 bytes from which
 * nonces are derived. This is the only form that can be recovered if the seed is lost.
 */
public final class ExpandedKey {
    /** The order of the group, little-endian. */
    private static final byte[] ORDER =
            HexFormat.of().parseHex("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010");

    private static final byte[] NONCE_DOMAIN = "raftkms expanded key".getBytes(StandardCharsets.US_ASCII);

    private ExpandedKey() {}

    /**
     * The content of the file, which the caller wipes.
     *
     * @param scalar 32 bytes, little-endian and below the order of the group; the caller wipes it
     * @return empty if no seed can produce this scalar, in which case tmkms would read a different key
     */
    public static Optional<byte[]> encode(byte[] scalar) {
        // tmkms clamps the scalar that it reads (RFC 8032, section 5.1.5). Adding the group order does not change the
        // key. Because the order is odd, one of the first eight sums is the clamped number originally derived from the
        // seed.
        byte[] expanded = Arrays.copyOf(scalar, 2 * ORDER.length);
        while ((expanded[0] & 7) != 0) {
            int carry = 0;
            for (int i = 0; i < ORDER.length; i++) {
                carry += (expanded[i] & 0xff) + (ORDER[i] & 0xff);
                expanded[i] = (byte) carry;
                carry >>= Byte.SIZE;
            }
        }
        SHA256Digest digest = new SHA256Digest();
        digest.update(NONCE_DOMAIN, 0, NONCE_DOMAIN.length);
        digest.update(scalar, 0, scalar.length);
        digest.doFinal(expanded, ORDER.length);
        try {
            boolean clamped = (expanded[ORDER.length - 1] & 0xc0) == 0x40;
            return clamped ? Optional.of(Base64.getEncoder().encode(expanded)) : Optional.empty();
        } finally {
            Arrays.fill(expanded, (byte) 0);
        }
    }
}
