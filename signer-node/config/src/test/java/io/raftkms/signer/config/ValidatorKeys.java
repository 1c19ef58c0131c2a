package io.raftkms.signer.config;

/** Finds the key that a {@code [[validator]]} table refers to. */
final class ValidatorKeys {
    private ValidatorKeys() {}

    static KeySettings of(Configuration configuration, ValidatorSettings validator) {
        return configuration.keysOf(validator.chainId()).stream()
                .filter(key ->
                        validator.key().isEmpty() || validator.key().get().equals(key.name()))
                .findFirst()
                .orElseThrow();
    }
}
