package io.raftkms.signer.config;

/**
 * What the process does on its host: {@code [tls]}, {@code [http]}, {@code [admin]}, {@code [log]}, {@code [audit]} and
 * {@code [disk]}.
 */
public final class ProcessSettings {
    static final long MIB = 1 << 20;

    private ProcessSettings() {}
}
