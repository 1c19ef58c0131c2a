package io.raftkms.signer.daemon.audit;

import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.daemon.audit.AuditWriter.Fsync;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The audit file that lines are appended to. It knows how many of its bytes are written, and how many are durable.
 *
 * <p>After a failed fsync, Linux still shows the lines, but never writes them. Later lines would follow a hole, which
 * looks like tampering. So such lines are cut off, and the next writer records the gap.
 */
@NullMarked
final class OpenAuditFile {
    private final AuditFile file;
    private final Fsync fsync;
    private final FileOutputStream out;
    private final @Nullable Object fileKey;
    private long size;
    private long forcedSize;

    /** Creates the directory and the file if they are missing. */
    OpenAuditFile(Path directory, AuditFile file, Fsync fsync) throws IOException {
        if (!Files.isDirectory(directory)) {
            DurableFiles.createDirectory(directory);
        }
        if (!Files.exists(file.path())) {
            Files.createFile(
                    file.path(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        // Even if they exist: a process can have ended before it made the names durable, and the anchor will rely on
        // them.
        DurableFiles.forceDirectory(directory);
        DurableFiles.forceDirectory(
                Objects.requireNonNull(directory.toAbsolutePath().getParent()));
        BasicFileAttributes found = Files.readAttributes(file.path(), BasicFileAttributes.class);
        this.file = file;
        this.fsync = fsync;
        out = new FileOutputStream(file.path().toFile(), true);
        fileKey = found.fileKey();
        size = found.size();
        forcedSize = size;
    }

    AuditFile file() {
        return file;
    }

    /** The number of bytes that were found or written, whether or not they are durable. */
    long size() {
        return size;
    }

    /** Whether the path still leads to this file, and the file has the expected size. */
    boolean isInPlace() throws IOException {
        try {
            BasicFileAttributes found = Files.readAttributes(file.path(), BasicFileAttributes.class);
            return Objects.equals(found.fileKey(), fileKey) && found.size() == size;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    void append(ByteArrayOutputStream lines) throws IOException {
        lines.writeTo(out);
        size += lines.size();
    }

    /** Makes the written lines durable, or else cuts them off. */
    void sync() throws IOException {
        try {
            fsync.force(out.getFD());
        } catch (IOException e) {
            try {
                out.getChannel().truncate(forcedSize);
            } catch (IOException cutting) {
                e.addSuppressed(cutting);
            }
            throw e;
        }
        forcedSize = size;
    }

    void close() throws IOException {
        out.close();
    }
}
