package io.raftkms.protocol.files;

import io.raftkms.protocol.KeyType;

/**
 * The key file of {@code [[providers.softsign]]}, in one of two forms. The plain form does not show the key's type,
 * so it always holds an Ed25519 key.
 */
public final class SoftsignKey {
    private SoftsignKey() {}

    /**
     * Reads the key.
     *
     * @return the secret, which the caller destroys
     * @throws FileFormatException if the file is damaged; with {@link FileProblem#UNSUPPORTED_KEY} if it holds a key of
     *     another type or form
     */
    public static SecretSeed parse(SoftsignFormat format, byte[] content) throws FileFormatException {
        return switch (format) {
            case BASE64 -> KeyFiles.seed(FileKind.SOFTSIGN_KEY, content);
            case JSON -> PrivValidatorKeyFile.parse(json(content)).secret();
        };
    }

    /** The form in which {@link #encode} writes keys of a type. */
    public static SoftsignFormat formatOf(KeyType type) {
        return type == KeyType.ED25519 ? SoftsignFormat.BASE64 : SoftsignFormat.JSON;
    }

    /**
     * Encodes a key file in the format that {@link #formatOf} selects for the key type. The caller must wipe the
     * result.
     */
    public static byte[] encode(SecretSeed secret) {
        return switch (formatOf(secret.type())) {
            case BASE64 -> KeyFiles.base64(secret);
            case JSON -> new PrivValidatorKeyFile(secret).encode();
        };
    }

    /**
     * Rejects a key in a different format with an error that names the format, which is more helpful than "not JSON".
     */
    private static byte[] json(byte[] content) throws FileFormatException {
        FileKind.PRIV_VALIDATOR_KEY.check(content);
        KeyFiles.refuseShare(FileKind.PRIV_VALIDATOR_KEY, content);
        KeyText text = KeyText.of(content);
        if (text.seed().isPresent()) {
            text.seed().get().destroy();
            String otherwise =
                    text.form() == KeyText.Form.SEED ? "; to use this file, set key_format = \"base64\"" : "";
            throw new FileFormatException(
                    FileKind.PRIV_VALIDATOR_KEY, FileProblem.MALFORMED, "", text.found(), "a JSON object" + otherwise);
        }
        return content;
    }
}
