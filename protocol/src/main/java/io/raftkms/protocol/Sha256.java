package io.raftkms.protocol;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** SHA-256, which every Java platform has. */
public final class Sha256 {
    public static final int BYTES = 32;

    /** A prototype that never receives input. Cloning it is much faster than searching the security providers. */
    private static final MessageDigest EMPTY = find();

    private Sha256() {}

    public static byte[] of(byte[] bytes) {
        return digest().digest(bytes);
    }

    /** The digest of the first {@code length} bytes. */
    public static byte[] of(byte[] bytes, int length) {
        MessageDigest digest = digest();
        digest.update(bytes, 0, length);
        return digest.digest();
    }

    /** The digest as lower-case hexadecimal text. */
    public static String hex(byte[] bytes) {
        return hex(bytes, bytes.length);
    }

    /** The digest of the first {@code length} bytes, as {@link #hex(byte[])}. */
    public static String hex(byte[] bytes, int length) {
        return HexFormat.of().formatHex(of(bytes, length));
    }

    /** A new digest object, for input that comes in pieces. */
    public static MessageDigest digest() {
        try {
            return (MessageDigest) EMPTY.clone();
        } catch (CloneNotSupportedException _) {
            return find();
        }
    }

    private static MessageDigest find() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java platform does not provide SHA-256", e);
        }
    }
}
