package io.raftkms.signer.config;

import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.util.List;
import java.util.Optional;

/** What is logged, and how. */
public record LogSettings(LogFormat format, LogLevel level) {
    static final Key<LogFormat> FORMAT = Key.optional(
            "format",
            ValueTypes.oneOf(LogFormat.class),
            LogFormat.TEXT,
            "One line per event, for people or for programs.");

    static final Key<LogLevel> LEVEL = Key.optional(
            "level",
            ValueTypes.oneOf(LogLevel.class),
            LogLevel.INFO,
            "The lowest severity that is logged. Every signature is an `info` line.");

    static final Table TABLE = new Table("[log]", "Log lines go to standard error.", List.of(FORMAT, LEVEL));

    static Optional<LogSettings> read(Section section) {
        return section.ifSound(() -> new LogSettings(section.value(FORMAT), section.value(LEVEL)));
    }
}
