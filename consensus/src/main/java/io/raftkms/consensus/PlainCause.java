package io.raftkms.consensus;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * Describes the cause of a failure for operators. The text contains no Java class names, is the same each time the
 * failure repeats, and is meant to follow a colon. Stack traces belong in the log. {@code CallFailure} does the same
 * for gRPC failures.
 */
public final class PlainCause {
    public static final String NO_ANSWER = "no answer in time";

    /**
     * The operating system's message when nothing listens on a port. Java and Netty have no dedicated exception for
     * this case.
     */
    private static final String REFUSED = "connection refused";

    private static final String CLOSED = "the connection was closed";

    private static final String INTERNAL = "an internal error";

    /**
     * Matches a prefix such as {@code java.io.IOException: }, which a wrapping exception puts before the message of its
     * cause.
     */
    private static final Pattern CLASS_NAME =
            Pattern.compile("\\b(?:[a-z][a-z0-9]*\\.)+[A-Z][\\w$]*(?:Exception|Error)\\b(?:: )?");

    /** Netty names the system call: {@code recvAddress(..) failed with error(-104): Connection reset by peer}. */
    private static final Pattern SYSTEM_CALL = Pattern.compile("\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

    private PlainCause() {}

    public static String of(Throwable failure) {
        Throwable cause = unwrapped(failure);
        if (cause instanceof FileSystemException file) {
            return (file.getFile() == null ? "" : file.getFile() + ": ") + of(file);
        }
        if (cause instanceof UnknownHostException) {
            return ("unknown host " + message(cause).replaceFirst(":\\s.*", "")).strip();
        }
        if (isRefused(cause)) {
            return REFUSED;
        }
        if (cause instanceof NoRouteToHostException) {
            // Netty's message is the word "null" and the address.
            return "no route to host";
        }
        if (cause instanceof SSLException) {
            return "TLS failed: " + ofTls(cause);
        }
        if (cause instanceof RejectedExecutionException) {
            return "the process is shutting down";
        }
        if (isDefect(cause)) {
            return INTERNAL;
        }
        String message = message(cause);
        return message.isEmpty() ? withoutMessage(cause) : message;
    }

    /** Strips wrapper exceptions that only carry a failure across threads or through an interface. */
    public static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null
                && (cause instanceof CompletionException
                        || cause instanceof ExecutionException
                        || cause instanceof UncheckedIOException
                        || cause.getCause().toString().equals(cause.getMessage()))) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Whether a connect failed because nothing listens on the port or socket. */
    public static boolean isRefused(Throwable failure) {
        return unwrapped(failure) instanceof ConnectException connect
                && message(connect).toLowerCase(Locale.ROOT).startsWith(REFUSED);
    }

    /** True if the failure or any of its causes has this type. */
    public static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }

    private static String of(FileSystemException file) {
        if (file.getReason() != null) {
            return file.getReason();
        }
        if (file instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (file instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (file instanceof FileAlreadyExistsException) {
            return "it already exists";
        }
        if (file instanceof NotDirectoryException) {
            return "not a directory";
        }
        return file instanceof DirectoryNotEmptyException ? "the directory is not empty" : "it cannot be used";
    }

    /**
     * Uses the root cause, which says what is wrong with the certificate. Omits the unreadable bytes that Netty appends
     * to its message.
     */
    private static String ofTls(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = message(root);
        if (message.startsWith("not an SSL/TLS record")) {
            return "the other side does not speak TLS";
        }
        return message.isEmpty() ? withoutMessage(root) : message;
    }

    /** True for programming errors, whose messages contain class and method names. */
    private static boolean isDefect(Throwable failure) {
        return failure instanceof NullPointerException
                || failure instanceof ClassCastException
                || failure instanceof ReflectiveOperationException
                || (failure instanceof LinkageError && !(failure instanceof UnsatisfiedLinkError));
    }

    private static String withoutMessage(Throwable failure) {
        if (failure instanceof TimeoutException) {
            return NO_ANSWER;
        }
        if (failure instanceof ClosedChannelException) {
            return CLOSED;
        }
        if (failure instanceof UnresolvedAddressException) {
            return "unknown host";
        }
        if (failure instanceof ConnectException) {
            // Java's HTTP client discards the operating system's message.
            return failure.getCause() instanceof UnresolvedAddressException ? "unknown host" : "cannot connect";
        }
        if (failure instanceof EOFException) {
            return "unexpected end of data";
        }
        if (failure instanceof CharacterCodingException) {
            return "the text is not valid UTF-8";
        }
        if (failure instanceof InterruptedException || failure instanceof CancellationException) {
            return "it was interrupted";
        }
        return failure.getCause() == null ? INTERNAL : of(failure.getCause());
    }

    private static String message(Throwable failure) {
        if (failure.getMessage() == null || failure instanceof CharacterCodingException) {
            return "";
        }
        String plain = CLASS_NAME.matcher(failure.getMessage()).replaceAll("");
        return SYSTEM_CALL.matcher(plain).replaceAll("").strip();
    }
}
