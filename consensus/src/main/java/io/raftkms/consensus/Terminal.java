package io.raftkms.consensus;

import java.io.Console;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a person is at a terminal, which means that neither input nor output is redirected. {@link
 * System#console()} alone does not tell, because Java 22 to 24 also return a console for a pipe.
 */
@NullMarked
public final class Terminal {
    private Terminal() {}

    /** The terminal of this process; empty if there is none. */
    @SuppressWarnings("SystemConsoleNull") // Up to Java 21, and again from Java 25, a pipe has no console.
    public static Optional<Console> console() {
        return Optional.ofNullable(System.console()).filter(console -> isTerminal(Console.class, console));
    }

    public static boolean isPresent() {
        return console().isPresent();
    }

    /** Uses reflection, because Java 17 lacks the method. Without it, every console is a terminal. */
    static <T> boolean isTerminal(Class<T> type, T console) {
        try {
            return (Boolean) type.getMethod("isTerminal").invoke(console);
        } catch (NoSuchMethodException beforeJava22) {
            return true;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java runtime cannot tell whether it has a terminal", e);
        }
    }
}
