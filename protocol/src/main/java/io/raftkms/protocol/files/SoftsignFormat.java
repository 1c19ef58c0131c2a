package io.raftkms.protocol.files;

import java.util.Locale;

/** {@code key_format} of {@code [[providers.softsign]]}. */
public enum SoftsignFormat {
    /** Base64 of the seed: the default, and what {@code softsign keygen} and {@code import} write. */
    BASE64,
    /** CometBFT's {@code priv_validator_key.json}. */
    JSON;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
