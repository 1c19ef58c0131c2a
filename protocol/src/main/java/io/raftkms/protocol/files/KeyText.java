package io.raftkms.protocol.files;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Classifies the text of a key file. Operators keep a validator's private key in several forms, and only some of them
 * are certain to be a private key.
 *
 * @param form the form that was recognized
 * @param found a description for error messages: the kind and length of the content, nothing else
 * @param seed the seed, for the first three forms; the caller destroys it
 */
record KeyText(Form form, String found, Optional<SecretSeed> seed) {
    enum Form {
        /** Base64 of 32 bytes: a softsign key file. */
        SEED,
        /** The seed and its own public key, as in a {@code priv_validator_key.json}: certainly a private key. */
        SEED_AND_PUBLIC_KEY,
        /** 64 hexadecimal digits: a seed, or a public key. */
        HEX,
        /** 64 other bytes: possibly the expanded secret of tmkms. */
        EXPANDED,
        /** 64 hexadecimal digits after {@code 0x}: a secp256k1 private key whose exact key type is unknown. */
        ETHEREUM,
        JSON,
        OTHER
    }

    private static final int TWO_SEEDS = 2 * SecretSeed.BYTES;

    static KeyText of(byte[] content) {
        byte[] text = StrippedText.of(content);
        byte[] joined = StrippedText.joined(text);
        boolean marked = joined.length == 2 + TWO_SEEDS && joined[0] == '0' && joined[1] == 'x';
        byte[] digits = Arrays.copyOfRange(joined, marked ? 2 : 0, joined.length);
        Optional<byte[]> hex = HexText.decode(digits);
        Optional<byte[]> bytes = hex.or(() -> Base64Text.decode(joined));
        try {
            if (marked && hex.isPresent()) {
                return new KeyText(
                        Form.ETHEREUM, ForeignText.describe(text), Optional.of(SecretSeed.copyOf(hex.get())));
            }
            if (bytes.isPresent() && bytes.get().length > 0) {
                return ofBytes(bytes.get(), hex.isPresent());
            }
            return hasBrace(text)
                    ? without(Form.JSON, "a JSON object")
                    : without(Form.OTHER, ForeignText.describe(text));
        } finally {
            Arrays.fill(text, (byte) 0);
            Arrays.fill(joined, (byte) 0);
            Arrays.fill(digits, (byte) 0);
            bytes.ifPresent(decoded -> Arrays.fill(decoded, (byte) 0));
        }
    }

    private static KeyText ofBytes(byte[] bytes, boolean hex) {
        String found = (hex ? "hexadecimal encoding of " : "base64 of ") + bytes.length + " bytes";
        if (bytes.length == SecretSeed.BYTES) {
            Optional<SecretSeed> seed = Optional.of(SecretSeed.copyOf(bytes));
            return hex
                    ? new KeyText(Form.HEX, found + " (a seed or a public key)", seed)
                    : new KeyText(Form.SEED, found, seed);
        }
        return bytes.length == TWO_SEEDS ? of64Bytes(bytes, found) : without(Form.OTHER, found);
    }

    /**
     * Tells apart the two forms that have 64 bytes: tmkms stores an expanded secret, Go stores the seed followed by the
     * public key. Reading one as the other would sign under a key that nobody enrolled. The second half shows which
     * form it is.
     */
    private static KeyText of64Bytes(byte[] bytes, String found) {
        SecretSeed seed = SecretSeed.copyOf(bytes, 0, SecretSeed.BYTES);
        byte[] second = Arrays.copyOfRange(bytes, SecretSeed.BYTES, TWO_SEEDS);
        boolean publicKey =
                Arrays.equals(second, seed.ed25519PublicKey().bytes().toByteArray());
        Arrays.fill(second, (byte) 0);
        if (publicKey) {
            return new KeyText(
                    Form.SEED_AND_PUBLIC_KEY, found + " in Go's format (seed, then public key)", Optional.of(seed));
        }
        seed.destroy();
        return without(
                Form.EXPANDED,
                found + " that are not a seed followed by its public key (possibly a tmkms expanded secret)");
    }

    /**
     * True if the text contains a brace. Only the JSON form does, so such text is parsed as JSON, whose errors name
     * line and column.
     */
    private static boolean hasBrace(byte[] text) {
        for (byte b : text) {
            if (b == '{') {
                return true;
            }
        }
        return false;
    }

    private static KeyText without(Form form, String found) {
        return new KeyText(form, found, Optional.empty());
    }

    /**
     * Recognizes content that is often mistaken for a validator's private key, based only on its format. Works on
     * bytes, because the content may be a different secret.
     */
    static final class ForeignText {
        private static final byte[] PEM = ascii("-----BEGIN ");
        private static final byte[] HEX_MARK = ascii("0x");
        private static final byte[] BECH32_KEY = ascii("pub1");
        /** A BIP-39 phrase has 12, 15, 18, 21 or 24 words. */
        private static final int FEWEST_WORDS = 12;

        private ForeignText() {}

        static String describe(byte[] text) {
            if (text.length == 0) {
                return "only whitespace";
            }
            if (indexOf(text, new byte[1]) >= 0) {
                return "binary data, or UTF-16 without a byte order mark";
            }
            if (EncryptedKeyFile.isEncryptedKey(text)) {
                return "an encrypted private key";
            }
            if (indexOf(text, PEM) == 0) {
                return "PEM text (possibly an account key or a TLS key)";
            }
            if (indexOf(text, HEX_MARK) == 0 && isHex(Arrays.copyOfRange(text, HEX_MARK.length, text.length))) {
                return "hexadecimal digits with a 0x prefix (the format of Ethereum keys, which are not Ed25519)";
            }
            if (words(text) >= FEWEST_WORDS) {
                return "a mnemonic phrase";
            }
            if (indexOf(text, BECH32_KEY) > 0 && !containsCapital(text)) {
                return "a public key in bech32";
            }
            return brokenBase64(text);
        }

        private static String brokenBase64(byte[] text) {
            for (byte b : text) {
                if (b < ' ' && !StrippedText.isBlank(b)) {
                    return "binary data";
                }
                boolean letter = b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= '0' && b <= '9';
                if (!letter && b != '+' && b != '/' && b != '=') {
                    return "text that is not base64";
                }
            }
            return text.length + " characters of truncated or mistyped base64";
        }

        /** The number of lower-case words; 0 if the text contains anything else. */
        private static int words(byte[] text) {
            int words = 0;
            boolean inWord = false;
            for (byte b : text) {
                boolean letter = b >= 'a' && b <= 'z';
                if (!letter && !StrippedText.isBlank(b)) {
                    return 0;
                }
                words += letter && !inWord ? 1 : 0;
                inWord = letter;
            }
            return words;
        }

        private static boolean isHex(byte[] digits) {
            boolean hex = HexText.decode(digits)
                    .map(bytes -> {
                        Arrays.fill(bytes, (byte) 0);
                        return true;
                    })
                    .orElse(false);
            Arrays.fill(digits, (byte) 0);
            return hex;
        }

        private static boolean containsCapital(byte[] text) {
            for (byte b : text) {
                if (b >= 'A' && b <= 'Z') {
                    return true;
                }
            }
            return false;
        }

        static int indexOf(byte[] text, byte[] part) {
            for (int i = 0; i + part.length <= text.length; i++) {
                if (Arrays.equals(text, i, i + part.length, part, 0, part.length)) {
                    return i;
                }
            }
            return -1;
        }

        private static byte[] ascii(String text) {
            return text.getBytes(StandardCharsets.US_ASCII);
        }
    }

    /**
     * Removes surrounding white space and one pair of quotes from {@link SavedText}. Never creates a {@code String},
     * because a {@code String} cannot be wiped.
     */
    static final class StrippedText {
        private StrippedText() {}

        /** A copy, which the caller wipes. */
        static byte[] of(byte[] content) {
            byte[] plain = SavedText.plain(content);
            int from = 0;
            int to = plain.length;
            while (from < to && isBlank(plain[from])) {
                from++;
            }
            while (to > from && isBlank(plain[to - 1])) {
                to--;
            }
            boolean quoted = to - from >= 2 && isQuote(plain[from]) && plain[from] == plain[to - 1];
            byte[] bare = quoted ? Arrays.copyOfRange(plain, from + 1, to - 1) : Arrays.copyOfRange(plain, from, to);
            Arrays.fill(plain, (byte) 0);
            return bare;
        }

        /** A copy without the line breaks that programs insert into long text; the caller wipes it. */
        static byte[] joined(byte[] text) {
            byte[] joined = new byte[text.length];
            int length = 0;
            for (byte b : text) {
                if (b != '\r' && b != '\n') {
                    joined[length++] = b;
                }
            }
            byte[] exact = Arrays.copyOf(joined, length);
            Arrays.fill(joined, (byte) 0);
            return exact;
        }

        static boolean isBlank(byte b) {
            return b == ' ' || b == '\t' || b == '\r' || b == '\n';
        }

        private static boolean isQuote(byte b) {
            return b == '"' || b == '\'';
        }
    }

    /** Hexadecimal digits of either case, as bytes that can be wiped. */
    static final class HexText {
        private HexText() {}

        /** Returns empty if there are no digits, an odd number of digits or any other character. */
        static Optional<byte[]> decode(byte[] text) {
            if (text.length == 0 || text.length % 2 != 0) {
                return Optional.empty();
            }
            for (byte digit : text) {
                if (!HexFormat.isHexDigit(digit)) {
                    return Optional.empty();
                }
            }
            byte[] bytes = new byte[text.length / 2];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) (HexFormat.fromHexDigit(text[2 * i]) << 4 | HexFormat.fromHexDigit(text[2 * i + 1]));
            }
            return Optional.of(bytes);
        }
    }

    /**
     * Base64 as Go's and Rust's standard decoders accept it: padded, no white space inside, no stray bits in the last
     * character.
     */
    static final class Base64Text {
        private Base64Text() {}

        static Optional<byte[]> decode(byte[] text) {
            byte[] bytes;
            try {
                bytes = Base64.getDecoder().decode(text);
            } catch (IllegalArgumentException _) {
                return Optional.empty();
            }
            byte[] canonical = Base64.getEncoder().encode(bytes);
            boolean same = Arrays.equals(canonical, text);
            Arrays.fill(canonical, (byte) 0);
            if (!same) {
                Arrays.fill(bytes, (byte) 0);
                return Optional.empty();
            }
            return Optional.of(bytes);
        }
    }
}
