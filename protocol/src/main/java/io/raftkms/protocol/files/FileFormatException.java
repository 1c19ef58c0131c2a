package io.raftkms.protocol.files;

import java.util.Locale;
import java.util.Optional;

/**
 * A file does not have the expected format. The message is one sentence that names the kind of file, the field, what
 * was found and what is expected. It never contains a secret. Callers that know the path add it.
 *
 * <p>It deliberately has no cause: a parser's own message may quote what it read.
 */
public final class FileFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    private final FileProblem problem;
    private final String field;
    private final String takenBy;

    FileFormatException(FileKind kind, FileProblem problem, String field, String found, String expected) {
        this(kind, problem, field, found, expected, "");
    }

    FileFormatException(
            FileKind kind, FileProblem problem, String field, String found, String expected, String takenBy) {
        super(sentence(kind, field, found, expected));
        this.problem = problem;
        this.field = field;
        this.takenBy = takenBy;
    }

    private static String sentence(FileKind kind, String field, String found, String expected) {
        String where = field.isEmpty() ? kind.toString() : kind + ", field \"" + field + "\"";
        return String.format(Locale.ROOT, "%s: found %s, expected %s", where, found, expected);
    }

    public FileProblem problem() {
        return problem;
    }

    /**
     * Path of the field inside the file, such as {@code priv_key.value}; empty if the problem concerns the file as a
     * whole.
     */
    public String field() {
        return field;
    }

    /** The command that accepts the file as it is, for example {@code softsign import}; empty if there is none. */
    public Optional<String> acceptingCommand() {
        return takenBy.isEmpty() ? Optional.empty() : Optional.of(takenBy);
    }
}
