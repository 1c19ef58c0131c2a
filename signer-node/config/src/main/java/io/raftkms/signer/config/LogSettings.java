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
            "Log format. Both formats write one line per event.");

    static final Key<LogLevel> LEVEL = Key.optional(
            "level",
            ValueTypes.oneOf(LogLevel.class),
            LogLevel.INFO,
            "Lowest severity to log. Each signature is logged at `info`.");

    static final Table TABLE = new Table("[log]", "Log lines go to standard error.", List.of(FORMAT, LEVEL));

    static Optional<LogSettings> read(Section section) {
        return section.ifSound(() -> new LogSettings(section.value(FORMAT), section.value(LEVEL)));
    }
}
