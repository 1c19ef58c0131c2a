package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.KnownVersions;
import java.util.Objects;

/**
 * A command as it is stored in the log.
 *
 * @param version the version of the rule that decides the command; this is the version that was in effect when the
 *     command was submitted
 */
public record Entry(int version, Command command) {
    public Entry {
        requireKnown(version);
        Objects.requireNonNull(command, "command");
        if (version < command.firstVersion()) {
            throw new IllegalArgumentException(
                    "this command requires entries of version " + command.firstVersion() + ", not " + version);
        }
    }

    static void requireKnown(int version) {
        if (!KnownVersions.includes(version)) {
            throw new IllegalArgumentException(
                    "the entry version must be between 1 and " + KnownVersions.newest() + ", not " + version);
        }
    }
}
