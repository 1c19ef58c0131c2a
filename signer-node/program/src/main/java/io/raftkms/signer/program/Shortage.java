package io.raftkms.signer.program;

import io.raftkms.consensus.message.MessageCode;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a lack of threads, memory or file descriptors among the causes of a failure. Such a failure says nothing
 * about the configuration, the keys or the disk, so its exit code must allow a restart. The restart repeats every check.
 */
@NullMarked
final class Shortage {
    /** The message for EMFILE and ENFILE. Java keeps only the text of a system error, not its number. */
    private static final String NO_DESCRIPTOR = "too many open files";

    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 32;

    private Shortage() {}

    /** The code of the shortage that caused the failure, if any. Java reports a lack of threads as a lack of memory. */
    static Optional<MessageCode> behind(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            String text = String.valueOf(cause.getMessage());
            // After a failed initialization of a class, Java keeps only the text of the original error.
            if (cause instanceof OutOfMemoryError
                    || (cause instanceof LinkageError && text.contains(OutOfMemoryError.class.getName()))) {
                return Optional.of(MessageCode.OUT_OF_MEMORY);
            }
            if (text.toLowerCase(Locale.ROOT).contains(NO_DESCRIPTOR)) {
                return Optional.of(MessageCode.FILE_LIMIT);
            }
        }
        return Optional.empty();
    }

    /**
     * Whether a shortage in this process has caused an {@link Error}. Code is prepared for a connection that cannot be
     * opened, but not for an error, and a class whose initialization has failed stays unusable.
     */
    static boolean causedError(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof Error) {
                return behind(cause).isPresent() && !isFromOtherMember(cause);
            }
        }
        return false;
    }

    /** Ratis recreates the failure of another member from the name of its class. */
    private static boolean isFromOtherMember(Throwable error) {
        for (StackTraceElement frame : error.getStackTrace()) {
            if (frame.getMethodName().equals("instantiateException")) {
                return true;
            }
        }
        return false;
    }
}
