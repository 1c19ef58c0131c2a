package io.raftkms.protocol.files;

import io.raftkms.protocol.files.KeyText.Form;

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
     * @param hexIsPrivate whether the user confirmed that 64 hexadecimal digits are a private key; a public key
     *     looks the same
     * @return the secret, which the caller destroys
     * @throws FileFormatException if it is damaged, of another type, or not certain to be a private key; the
     *     message says what it is
     */
    public static SecretSeed parse(byte[] content, boolean hexIsPrivate) throws FileFormatException {
        FileKind.CONSENSUS_KEY.check(content);
        KeyFiles.refuseShare(FileKind.CONSENSUS_KEY, content);
        KeyText text = KeyText.of(content);
        boolean taken = switch (text.form()) {
            case SEED, SEED_AND_PUBLIC_KEY -> true;
            case HEX -> hexIsPrivate;
            default -> false;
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
}
