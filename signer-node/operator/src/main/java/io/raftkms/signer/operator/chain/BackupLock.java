package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.FileOwner;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Lets one run of {@code chain rotate} at a time use a backup file. Two runs would each generate a key, and the backup could
 * keep the key that the cluster did not get. The operating system releases the lock of a run that is killed.
 */
final class BackupLock implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;

    private BackupLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** @throws CommandException {@code ROTATION_REFUSED} if another run has the lock, or {@code FILE_NOT_WRITTEN} */
    static BackupLock acquire(Path backup) {
        Path file = backup.resolveSibling("." + backup.getFileName() + ".lock");
        try {
            FileChannel channel = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            boolean locked = false;
            try {
                if (tryLock(channel)) {
                    FileOwner.copyFromDirectory(file);
                    locked = true;
                    return new BackupLock(file, channel);
                }
            } finally {
                if (!locked) {
                    channel.close();
                }
            }
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    file + " cannot be locked: " + Text.reason(e) + "; nothing was changed",
                    e);
        }
        throw new CommandException(
                MessageCode.ROTATION_REFUSED,
                "another run of this command is using the backup " + backup + "; nothing was changed",
                "Wait until the other run has finished, and repeat the command.");
    }

    /** A file with content was deleted by {@link #close} after this run had opened it, so its lock excludes nobody. */
    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null && channel.size() == 0;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    @Override
    public void close() {
        try (channel) {
            Files.delete(file);
            channel.write(ByteBuffer.allocate(1));
        } catch (IOException _) {
            // The next run takes over a file that is left, and the result of this run must still be printed.
        }
    }
}
