package io.raftkms.consensus.storage;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Maps an {@link IOException} on a file in the data directory to a fault. This process never retries after such a
 * failure.
 */
public final class DiskFault {
    /** The message for EMFILE and ENFILE. Java keeps only the text of a system error, not its number. */
    private static final String NO_DESCRIPTOR = "too many open files";

    /** The messages for ENOSPC and EDQUOT. */
    private static final List<String> NO_SPACE = List.of("no space left", "quota exceeded");

    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 32;

    private DiskFault() {}

    /**
     * The fault for a failed write, fsync or open. An unknown message, for example in another language, counts as a
     * failed write, after which the process is not restarted automatically.
     */
    public static MessageCode kind(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
            if (text.contains(NO_DESCRIPTOR)) {
                return MessageCode.FILE_LIMIT;
            }
            if (cause instanceof IOException && NO_SPACE.stream().anyMatch(text::contains)) {
                return MessageCode.DISK_FULL;
            }
        }
        return MessageCode.DISK_WRITE_FAILED;
    }

    static MemberFaultException reading(Path file, IOException cause) {
        if (Files.exists(file.getParent()) && !Files.isDirectory(file.getParent())) {
            return new MemberFaultException(
                    MessageCode.DATA_DIRECTORY_UNUSABLE,
                    file.getParent() + " is not a directory. " + Repair.ACCESS,
                    cause);
        }
        if (cause instanceof AccessDeniedException) {
            return new MemberFaultException(
                    MessageCode.DATA_DIRECTORY_UNUSABLE,
                    "Permission denied for " + cause.getMessage() + ". " + Repair.ACCESS,
                    cause);
        }
        return new MemberFaultException(
                MessageCode.DISK_READ_FAILED, "Cannot read " + file + ": " + reason(cause) + ". " + Repair.DISK, cause);
    }

    static MemberFaultException writing(Path file, IOException cause) {
        if (cause instanceof AccessDeniedException) {
            return reading(file, cause);
        }
        return new MemberFaultException(kind(cause), sentence(file, cause), cause);
    }

    /**
     * Terminates the process after a failure during operation, because the content of the disk is unknown after a
     * failed write or fsync. Reports a missing directory with the same text as {@link DirectoryWatch}, because either
     * class may detect it first.
     */
    static IllegalStateException halt(FailStop failStop, Path file, Throwable cause) {
        boolean gone = cause instanceof NoSuchFileException && Files.notExists(file.getParent());
        String detail = gone ? DirectoryWatch.gone(file.getParent(), reason(cause)) : sentence(file, cause);
        failStop.halt(gone ? MessageCode.DATA_DIRECTORY_GONE : kind(cause), detail, cause);
        return new IllegalStateException(detail, cause);
    }

    /** The reason in words, because the message of some Java exceptions is only a path. */
    public static String reason(Throwable failure) {
        if (failure instanceof NoSuchFileException) {
            return failure.getMessage() + " does not exist";
        }
        if (failure instanceof FileSystemException named && named.getReason() != null) {
            return named.getReason();
        }
        return PlainCause.of(failure);
    }

    /** The original message of the system, even if the exception was wrapped several times. */
    public static String rootReason(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return reason(root);
    }

    private static String sentence(Path file, Throwable cause) {
        if (kind(cause) == MessageCode.FILE_LIMIT) {
            return "Cannot open " + file + ": " + reason(cause) + ". " + Repair.DESCRIPTORS;
        }
        if (kind(cause) == MessageCode.DISK_FULL) {
            return "Cannot write or fsync " + file + ": " + reason(cause);
        }
        return "Cannot write or fsync " + file + ": " + reason(cause)
                + ". The member exits because the state of the disk is unknown. " + Repair.DISK;
    }

    /** Instructions for operators, appended to the message when a member refuses its own files. */
    static final class Repair {
        /**
         * A member whose files cannot be trusted must never run again, because it could cast two Raft votes in one term
         * or double-sign.
         */
        static final String REPLACE =
                "Replace the member with a new member, which starts with an empty data directory and catches up from"
                        + " the"
                        + " others. Do not restore or delete individual files.";

        /** For cases in which the directory may simply be the wrong one; replacing the member is the last resort. */
        static final String MOUNT_OR_REPLACE =
                "If a volume is not mounted, mount it. If the path is wrong, correct it. In all other cases, this"
                        + " member "
                        + "cannot run again. " + REPLACE;

        /** The state is valid, but the program is too old for it. */
        static final String NEWER_PROGRAM =
                "Install the version of raftkms that wrote the file, or a newer version, and start the "
                        + "member again.";

        /** The problem is in the environment, not in the state. */
        static final String ACCESS =
                "The directory must be owned by the user that runs raftkms. The directory must also be on a local file "
                        + "system that is writable and supports locks.";

        static final String DISK = "After an input/output error, replace the disk and the member.";

        /** The process has too many open files; connections count as files too. */
        static final String DESCRIPTORS =
                "Raise the limit on open files (LimitNOFILE in a systemd unit, ulimit -n in a shell), "
                        + "or find out what is opening so many connections to this member.";

        private Repair() {}
    }
}
