package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.operator.connection.TmkmsStateFiles;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Reads the state files that a command was given. */
final class GivenStateFiles {
    /** A file, as it was read. */
    static final class Given {
        private final Path path;
        private final byte[] content;

        private Given(Path path, Object chainId) {
            this.path = path;
            this.content = read(path, chainId);
        }

        Path path() {
            return path;
        }

        byte[] content() {
            return content.clone();
        }

        private StateFile state() {
            try {
                return StateFile.parse(content);
            } catch (FileFormatException e) {
                // It may have been the highest, so the others do not replace it.
                throw new CommandException(MessageCode.STATE_FILE_DAMAGED, path + ": " + e.getMessage());
            }
        }

        HeightRoundStep at() {
            return state().at();
        }
    }

    private static final int MAX_FILE = FileKind.STATE.maxBytes();

    private final List<Given> files;

    /** @throws CommandException if a file cannot be read */
    GivenStateFiles(List<Path> paths) {
        this(paths, Placeholder.CHAIN_ID);
    }

    /** @param chainId for the advice about a missing file */
    GivenStateFiles(List<Path> paths, Object chainId) {
        this.files =
                paths.stream().distinct().map(path -> new Given(path, chainId)).toList();
    }

    /**
     * A file with the highest position. A single file is not parsed here: the member does that.
     *
     * @throws CommandException if one of several files is damaged
     */
    Given highest() {
        return Collections.max(files, Comparator.comparing(Given::at));
    }

    List<Given> all() {
        return files;
    }

    private static byte[] read(Path file, Object chainId) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_FILE + 1);
            if (content.length > MAX_FILE) {
                throw new CommandException(
                        MessageCode.STATE_FILE_DAMAGED, file + " is larger than " + MAX_FILE + " bytes");
            }
            return content;
        } catch (NoSuchFileException e) {
            throw new CommandException(
                    MessageCode.FILE_MISSING,
                    file + " does not exist",
                    Advice.of("check the path. If the file is lost, ", TmkmsStateFiles.withoutStateFile(chainId)));
        } catch (IOException e) {
            throw new CommandException(MessageCode.FILE_UNREADABLE, file + ": " + Text.reason(e), e);
        }
    }
}
