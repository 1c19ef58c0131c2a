package io.raftkms.protocol.files;

import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.KeyText.Form;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads a consensus key from another program, in any form that is certain to be a private key: a
 * {@code priv_validator_key.json}, the value of the private key from that file, the same value in hexadecimal, or a
 * softsign key file.
 */
public final class ImportedKey {
    private ImportedKey() {}

    /**
     * Reads the key.
     *
     * @param hexIsPrivate whether the user confirmed that 64 hexadecimal digits are a private key; a public key looks
     *     the same
     * @return the secret, which the caller destroys
     * @throws FileFormatException if the key is damaged, has an unsupported type, or is not certain to be a private
     *     key; the message describes the content
     */
    public static SecretSeed parse(byte[] content, boolean hexIsPrivate) throws FileFormatException {
        FileKind.CONSENSUS_KEY.check(content);
        KeyFiles.refuseShare(FileKind.CONSENSUS_KEY, content);
        KeyText text = KeyText.of(content);
        boolean taken = switch (text.form()) {
            case SEED, SEED_AND_PUBLIC_KEY -> true;
            case HEX -> hexIsPrivate;
            case EXPANDED, ETHEREUM, JSON, OTHER -> false;
        };
        if (taken) {
            return text.seed().orElseThrow();
        }
        text.seed().ifPresent(SecretSeed::destroy);
        if (text.form() == Form.JSON) {
            return SoftsignKey.parse(SoftsignFormat.JSON, content);
        }
        throw KeyFiles.refusal(FileKind.CONSENSUS_KEY, text);
    }

    /**
     * Reads a private key whose type the user has specified. The file may then contain just the 32 bytes, in base64 or
     * hexadecimal, with or without {@code 0x}.
     *
     * @return the secret, which the caller destroys
     * @throws FileFormatException if the file is damaged or states a different type
     */
    public static SecretSeed parse(byte[] content, KeyType type) throws FileFormatException {
        FileKind.CONSENSUS_KEY.check(content);
        KeyText text = KeyText.of(content);
        if (text.seed().isPresent() && text.form() != Form.SEED_AND_PUBLIC_KEY) {
            try (SecretSeed untyped = text.seed().get()) {
                byte[] bytes = untyped.copy();
                Optional<SecretSeed> secret = SecretSeed.of(type, bytes);
                Arrays.fill(bytes, (byte) 0);
                return secret.orElseThrow(
                        () -> notOfType(FileProblem.BAD_VALUE, "32 bytes that are not valid for the key type", type));
            }
        }
        text.seed().ifPresent(SecretSeed::destroy);
        return requireType(parse(content, false), type);
    }

    /** Returns the secret if it has this type; otherwise destroys it. */
    public static SecretSeed requireType(SecretSeed secret, KeyType type) throws FileFormatException {
        if (secret.type() != type) {
            secret.destroy();
            throw notOfType(FileProblem.UNSUPPORTED_KEY, "a key of type " + secret.type(), type);
        }
        return secret;
    }

    private static FileFormatException notOfType(FileProblem problem, String found, KeyType type) {
        return new FileFormatException(FileKind.CONSENSUS_KEY, problem, "", found, "a key of type " + type);
    }
}
