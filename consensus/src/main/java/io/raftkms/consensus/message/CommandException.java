package io.raftkms.consensus.message;

import java.util.List;
import java.util.Optional;

/** Aborts a command with expected failures. Each is printed with its code and advice, without a stack trace. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<Failure> failures;

    public CommandException(List<Failure> failures) {
        super(failures.getFirst().code() + " " + failures.getFirst().detail());
        this.failures = List.copyOf(failures);
    }

    public CommandException(MessageCode code, String detail) {
        this(List.of(Failure.of(code, detail)));
    }

    public CommandException(MessageCode code, String detail, String toDo) {
        this(List.of(Failure.of(code, detail, toDo)));
    }

    public CommandException(MessageCode code, String detail, Advice advice) {
        this(List.of(Failure.of(code, detail, advice)));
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
        return failures.getFirst().code().exitCode();
    }

    /**
     * One expected failure, as it is shown to the operator.
     *
     * @param detail what was found, and where; one or more lines, never a secret
     * @param advice what to do in this particular case; with {@link Advice#NONE}, the general advice of the code is shown
     */
    public record Failure(MessageCode code, String detail, Advice advice) {
        public Failure(MessageCode code, String detail, Optional<String> toDo) {
            this(code, detail, toDo.map(Advice::of).orElse(Advice.NONE));
        }

        public static Failure of(MessageCode code, String detail) {
            return new Failure(code, detail, Optional.empty());
        }

        public static Failure of(MessageCode code, String detail, String toDo) {
            return new Failure(code, detail, Advice.of(toDo));
        }

        public static Failure of(MessageCode code, String detail, Advice advice) {
            return new Failure(code, detail, advice);
        }

        /** The same for the status, if the failure lasts. */
        public Problem problem() {
            return code.seen(detail, advice);
        }

        /** The sentence of the advice for this particular case. */
        public Optional<String> toDo() {
            return Optional.of(advice.sentence()).filter(sentence -> !sentence.isEmpty());
        }

        /** The advice for this case, or else the general advice of the code. */
        public Advice adviceOrGeneral() {
            return toDo().isPresent() ? advice : Advice.of(code.toDo(), advice);
        }
    }
}
