package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExportReport;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The file of an export. It appears with its whole content or not at all, and replaces no other file. A file that has
 * the same state already is accepted, so a command can be repeated. Every method fails with {@link CommandException}.
 */
public record ExportFile(Path path, ExportFormat format) {
    public boolean exists() {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    public boolean isWritable() {
        return path.getParent() != null && Files.isDirectory(path.getParent()) && Files.isWritable(path.getParent());
    }

    /** @param repeated whether an earlier run may have written the file */
    public void check(boolean repeated) {
        if (exists() && !repeated) {
            throw taken();
        }
        if (!exists() && !isWritable()) {
            throw new CommandException(
                    MessageCode.EXPORT_NOT_WRITTEN,
                    path.getParent() + " is not a writable directory; nothing was changed");
        }
    }

    /** Writes the state of a sealed key. */
    public void write(ExitReport exit, SecureRandom random) {
        write(exit.content(), true, random, written -> isSameState(written, exit));
    }

    /** Writes a file that must not exist yet. */
    public void write(ExportReport export, SecureRandom random) {
        write(export.content(), export.sealed(), random, _ -> false);
    }

    private void write(byte[] content, boolean sealed, SecureRandom random, Predicate<byte[]> same) {
        try {
            if (!create(content, random) && !(Files.isRegularFile(path) && same.test(read()))) {
                throw taken();
            }
        } catch (IOException e) {
            String then = sealed ? "; the key is sealed. Run the same command again to write the file" : "";
            throw new CommandException(MessageCode.EXPORT_NOT_WRITTEN, path + ": " + Text.reason(e) + then, e);
        }
    }

    private boolean create(byte[] content, SecureRandom random) throws IOException {
        if (exists()) {
            return false;
        }
        Path staged = path.resolveSibling(".export-" + HexFormat.of().toHexDigits(random.nextLong()));
        try {
            DurableFiles.create(staged, content);
            Files.move(staged, path);
            DurableFiles.forceDirectory(path.getParent());
            return true;
        } catch (FileAlreadyExistsException _) {
            return false;
        } finally {
            Files.deleteIfExists(staged);
        }
    }

    private byte[] read() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            return in.readNBytes(FileKind.STATE.maxBytes());
        }
    }

    /** The signature does not count: shares make a new one each time, and the key of a removed chain makes none. */
    private boolean isSameState(byte[] written, ExitReport exit) {
        if (Arrays.equals(written, exit.content())) {
            return true;
        }
        try {
            Optional<StateFile.PrivValidatorStateFile.Signed> last = StateFile.parse(written)
                    .last()
                    .filter(signed -> Arrays.equals(signed.signBytes().toByteArray(), exit.signBytes()));
            StateFile.PrivValidatorStateFile expected =
                    new StateFile.PrivValidatorStateFile(exit.state().position(), last);
            return format.isNodeFile()
                    && Arrays.equals(
                            written, format == ExportFormat.AMINO ? expected.encodeAmino() : expected.encode());
        } catch (FileFormatException _) {
            return false;
        }
    }

    private CommandException taken() {
        return new CommandException(
                MessageCode.FILE_EXISTS,
                path + " already exists and will not be overwritten",
                "Choose a different file with --out.");
    }
}
