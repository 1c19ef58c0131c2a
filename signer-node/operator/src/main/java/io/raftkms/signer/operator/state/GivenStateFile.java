package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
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
import org.jspecify.annotations.NullMarked;

/** A state file that a command was given, as it was read. Its methods fail with {@link CommandException}. */
@NullMarked
record GivenStateFile(Path path, byte[] content) {
    private static final int MAX_FILE = FileKind.STATE.maxBytes();

    HeightRoundStep at() {
        return parse().at();
    }

    StateFile parse() {
        try {
            return StateFile.parse(content);
        } catch (FileFormatException e) {
            // It may have been the highest, so the others do not replace it.
            throw new CommandException(MessageCode.STATE_FILE_DAMAGED, path + ": " + e.getMessage());
        }
    }

    /** @param chainId for the advice about a missing file */
    static GivenStateFile read(Path file, String chainId) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_FILE + 1);
            if (content.length > MAX_FILE) {
                throw new CommandException(
                        MessageCode.STATE_FILE_DAMAGED, file + " is larger than " + MAX_FILE + " bytes");
            }
            return new GivenStateFile(file, content);
        } catch (NoSuchFileException _) {
            throw new CommandException(
                    MessageCode.FILE_MISSING,
                    file + " does not exist",
                    Advice.of("check the path. If the file is lost, ", TmkmsStateFiles.withoutStateFile(chainId)));
        } catch (IOException e) {
            throw new CommandException(MessageCode.FILE_UNREADABLE, file + ": " + Text.reason(e), e);
        }
    }
}
