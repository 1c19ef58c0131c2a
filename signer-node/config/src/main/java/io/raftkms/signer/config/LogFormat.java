package io.raftkms.signer.config;

import java.util.Locale;

/** Form of a line. */
public enum LogFormat {
    TEXT,
    JSON;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
