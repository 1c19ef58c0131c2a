package io.raftkms.protocol;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;

/**
 * A validator's public key.
 *
 * @param type the signature scheme
 * @param bytes the key in the encoding of its type: 32 bytes for Ed25519, 33 for a compressed point of secp256k1 and
 *     65 for an uncompressed one, 96 for an uncompressed BLS12-381 point, 1,952 for ML-DSA-65
 */
public record ConsensusPublicKey(KeyType type, ByteString bytes) {
    private static final int MOST_DIGITS = 200;
    private static final int SHOWN_DIGITS = 64;

    public ConsensusPublicKey {
        if (bytes.size() != type.publicKeyBytes()) {
            throw new IllegalArgumentException(
                    type + " public key must have " + type.publicKeyBytes() + " bytes, not " + bytes.size());
        }
    }

    /**
     * Reads the {@link #hex} form. The name of the type and a colon may precede the digits of any key.
     *
     * @throws IllegalArgumentException if no type has keys of this form
     */
    public static ConsensusPublicKey ofHex(String hex) {
        int colon = hex.indexOf(':');
        ByteString bytes = ByteString.copyFrom(HexFormat.of().parseHex(hex.substring(colon + 1)));
        if (colon < 0) {
            return ofBytes(bytes);
        }
        KeyType type = KeyType.named(hex.substring(0, colon).toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new IllegalArgumentException("the text before the colon is not a known key type"));
        return new ConsensusPublicKey(type, bytes);
    }

    /**
     * Infers the key type from the length alone. A key of 33 bytes is treated as secp256k1.
     *
     * @throws IllegalArgumentException if no type has keys of this length
     */
    public static ConsensusPublicKey ofBytes(ByteString bytes) {
        return Arrays.stream(KeyType.values())
                .filter(type -> type.publicKeyBytes() == bytes.size() && !needsName(type))
                .findFirst()
                .map(type -> new ConsensusPublicKey(type, bytes))
                .orElseThrow(() -> new IllegalArgumentException(
                        "no supported key type has a public key of " + bytes.size() + " bytes"));
    }

    private static boolean needsName(KeyType type) {
        return type == KeyType.SECP256K1_ETH;
    }

    /**
     * Returns the prefix of the key's text form: the type and a colon if the length alone would imply a different type,
     * and otherwise an empty string.
     */
    public String typePrefix() {
        return needsName(type) ? type + ":" : "";
    }

    /**
     * Returns the key bytes for code that supports only one key type.
     *
     * @throws IllegalArgumentException if the key has a different type
     */
    ByteString bytesOf(KeyType expected) {
        if (type != expected) {
            throw new IllegalArgumentException("cannot verify signatures of a " + type + " key");
        }
        return bytes;
    }

    /**
     * Returns the form used in configuration files, commands and reports: the {@link #typePrefix}, followed by
     * lowercase hexadecimal. Two keys are equal if and only if these strings are equal.
     */
    public String hex() {
        return typePrefix() + HexFormat.of().formatHex(bytes.toByteArray());
    }

    /** Formats a key for a message. Truncates the {@link #hex} form if it would fill the terminal. */
    public static String brief(String hex) {
        return hex.length() <= MOST_DIGITS ? hex : hex.substring(0, SHOWN_DIGITS) + "...";
    }
}
