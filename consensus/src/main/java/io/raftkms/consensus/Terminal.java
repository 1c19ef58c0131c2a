package io.raftkms.consensus;

import java.io.Console;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Decides whether a person is at a terminal, which means that neither input nor output is redirected. */
@NullMarked
public final class Terminal {
    private Terminal() {}

    /** The terminal of this process; empty if there is none. */
    @SuppressWarnings("SystemConsoleNull") // Since Java 25, a pipe has no console.
    public static Optional<Console> console() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal);
    }

    public static boolean isPresent() {
        return console().isPresent();
    }
}
