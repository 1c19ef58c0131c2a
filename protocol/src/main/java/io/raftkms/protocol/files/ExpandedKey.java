package io.raftkms.protocol.files;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * The expanded form of an Ed25519 key, which tmkms can read: base64 of the scalar, followed by the 32 bytes from which
 * nonces are derived. This is the only form that can be recovered if the seed is lost. An instance keeps only the scalar,
 * which is enough to split the key into shares. Closing wipes it.
 */
public final class ExpandedKey implements AutoCloseable {
    private static final int PART = 32;

    /** The order of the group, little-endian. */
    private static final byte[] ORDER =
            HexFormat.of().parseHex("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010");

    private static final byte[] NONCE_DOMAIN = "raftkms expanded key".getBytes(StandardCharsets.US_ASCII);

    private final byte[] scalar;
    private final boolean wasClamped;
    private final ConsensusPublicKey publicKey;

    /** Clamps the scalar, as tmkms does (RFC 8032, section 5.1.5). */
    private ExpandedKey(byte[] scalar) {
        this.wasClamped = ((scalar[0] & 7) | ((scalar[PART - 1] & 0xc0) ^ 0x40)) == 0;
        scalar[0] &= (byte) 0xf8;
        scalar[PART - 1] &= 0x7f;
        scalar[PART - 1] |= 0x40;
        this.scalar = scalar;
        this.publicKey = Shares.publicKeyOfScalar(scalar);
    }

    /**
     * Reads 64 bytes that begin with a little-endian scalar, or the 96 bytes of a YubiHSM's export, which begin with a
     * big-endian scalar and end with the public key.
     *
     * @param usedByTmkms whether tmkms signs with this file. Otherwise 64 bytes must begin with a clamped scalar, because
     *     they could be a damaged key in Go's format
     * @return empty for any other content, including a key in Go's format and a wrong public key
     */
    public static Optional<ExpandedKey> parse(byte[] content, boolean usedByTmkms) {
        KeyText kind = KeyText.of(content);
        kind.seed().ifPresent(SecretSeed::destroy);
        byte[] text = KeyText.StrippedText.of(content);
        byte[] joined = KeyText.StrippedText.joined(text);
        byte[] bytes = KeyText.Base64Text.decode(joined).orElse(new byte[0]);
        try {
            boolean exported = bytes.length == 3 * PART;
            if (!exported && !(bytes.length == 2 * PART && kind.form() == KeyText.Form.EXPANDED)) {
                return Optional.empty();
            }
            byte[] first = Arrays.copyOf(bytes, PART);
            ExpandedKey key = new ExpandedKey(exported ? org.bouncycastle.util.Arrays.reverseInPlace(first) : first);
            boolean valid = exported
                    ? Arrays.equals(key.publicKey.bytes().toByteArray(), 0, PART, bytes, 2 * PART, 3 * PART)
                    : usedByTmkms || key.wasClamped;
            if (!valid) {
                key.close();
                return Optional.empty();
            }
            return Optional.of(key);
        } finally {
            Stream.of(text, joined, bytes).forEach(secret -> Arrays.fill(secret, (byte) 0));
        }
    }

    public ConsensusPublicKey publicKey() {
        return publicKey;
    }

    /** A copy of the clamped scalar, little-endian, which the caller wipes. */
    public byte[] scalar() {
        // Clamping sets this bit.
        if ((scalar[PART - 1] & 0x40) == 0) {
            throw new IllegalStateException("the key was wiped");
        }
        return scalar.clone();
    }

    /** Splits the key into {@code count} shares, of which {@code threshold} can sign. */
    public List<KeyShare> split(int threshold, int count, SecureRandom random) {
        byte[] copy = scalar();
        try {
            return Shares.splitScalar(copy, threshold, count, random);
        } finally {
            Arrays.fill(copy, (byte) 0);
        }
    }

    @Override
    public void close() {
        Arrays.fill(scalar, (byte) 0);
    }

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
