package io.raftkms.consensus.message;

import java.util.List;
import java.util.Optional;

/** Aborts a command with expected failures. Each is printed with its code and advice, without a stack trace. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<Failure> failures;

    public CommandException(List<Failure> failures) {
        super(failures.get(0).code() + " " + failures.get(0).detail());
        this.failures = List.copyOf(failures);
    }

    public CommandException(MessageCode code, String detail) {
        this(List.of(Failure.of(code, detail)));
    }

    public CommandException(MessageCode code, String detail, String toDo) {
        this(List.of(Failure.of(code, detail, toDo)));
    }

    /** Also keeps the cause, which {@code -v} shows. */
    public CommandException(MessageCode code, String detail, Throwable cause) {
        this(code, detail);
        initCause(cause);
    }

    public List<Failure> failures() {
        return failures;
    }

    public ExitCode exitCode() {
        return failures.get(0).code().exitCode();
    }

    /**
     * One expected failure, as it is shown to the operator.
     *
     * @param detail what was found, and where; one or more lines, never a secret
     * @param toDo what to do in this particular case; if empty, the general advice of the code is shown
     */
    public record Failure(MessageCode code, String detail, Optional<String> toDo) {
        public static Failure of(MessageCode code, String detail) {
            return new Failure(code, detail, Optional.empty());
        }

        public static Failure of(MessageCode code, String detail, String toDo) {
            return new Failure(code, detail, Optional.of(toDo));
        }
    }
}
