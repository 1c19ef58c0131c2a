package io.raftkms.signer.operator.text;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.ShellWord;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.config.Suggestion;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;

/** How commands write numbers, paths, positions and the system's errors for people. */
public final class Text {
    private Text() {}

    /** {@code 1 member}, {@code 3 members}. */
    public static String counted(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** A value as one word of a shell command, for lines that people copy: in quotes if it needs them. */
    public static String shellWord(Object value) {
        return ShellWord.of(value);
    }

    /** What an operator who wrote an unknown word probably meant, as the end of a message; empty if nothing is like it. */
    public static String meant(String word, List<String> known) {
        return Suggestion.nearest(word, known)
                .map(near -> "; did you mean " + near + "?")
                .orElse("");
    }

    /** {@code height 12}, if all of it counts, or {@code 12/0/precommit}. */
    public static String mark(LedgerReport.Mark mark) {
        boolean endOfHeight = mark.round() == Integer.MAX_VALUE;
        return endOfHeight ? "height " + mark.height() : mark.height() + "/" + mark.round() + "/" + mark.step();
    }

    /** Why a file could not be used, with its path: some of Java's own messages are only the path. */
    public static String reason(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return "permission denied: " + failure.getMessage();
        }
        if (failure instanceof NoSuchFileException) {
            return failure.getMessage() + " does not exist";
        }
        if (failure instanceof NotDirectoryException) {
            return failure.getMessage() + " is not a directory";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return failure.getMessage() + " already exists";
        }
        return String.valueOf(failure.getMessage());
    }

    /** The failure of a command that could not read a file that the operator named. */
    public static CommandException notRead(Path file, IOException failure) {
        return failure instanceof NoSuchFileException
                ? new CommandException(MessageCode.FILE_MISSING, file + " does not exist.", failure)
                : new CommandException(
                        MessageCode.FILE_UNREADABLE, file + " cannot be read: " + reason(failure), failure);
    }

    /** The failure of a command that could not write a file, or a directory, which must be new or empty. */
    public static CommandException notWritten(Path target, IOException failure) {
        return failure instanceof FileAlreadyExistsException
                ? new CommandException(
                        MessageCode.FILE_EXISTS, target + " exists and is not an empty directory.", failure)
                : new CommandException(
                        MessageCode.FILE_NOT_WRITTEN, "writing " + target + " failed: " + reason(failure), failure);
    }
}
