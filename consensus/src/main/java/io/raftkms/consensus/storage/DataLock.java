package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An operating system lock on {@code data/lock}. Two processes on one data directory could double-sign. */
@NullMarked
public final class DataLock implements AutoCloseable {
    private final FileChannel channel;

    private DataLock(FileChannel channel) {
        this.channel = channel;
    }

    static DataLock take(DataDirectory directory) throws IOException, MemberFaultException {
        FileChannel channel = FileChannel.open(
                directory.lockFile(), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            // This process already holds the lock. Do not close the channel: POSIX releases all locks of a process
            // on a
            // file as soon as the process closes any descriptor of that file.
            throw locked(directory, "this process", e);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        if (lock == null) {
            String holder = holder(channel);
            channel.close();
            throw locked(directory, holder, null);
        }
        try {
            channel.truncate(0);
            channel.write(ByteBuffer.wrap(ProcessFile.ofThisProcess()), 0);
        } catch (IOException e) {
            // The text only names the holder in a message, and a member keeps the lock while it waits for space.
            if (DiskFault.kind(e) != MessageCode.DISK_FULL) {
                channel.close();
                throw e;
            }
        }
        return new DataLock(channel);
    }

    /** See {@link DataDirectory#isLocked}. */
    static boolean isHeld(DataDirectory directory) {
        if (!Files.isRegularFile(directory.lockFile())) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(directory.lockFile(), StandardOpenOption.WRITE)) {
            return channel.tryLock() == null;
        } catch (OverlappingFileLockException _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static MemberFaultException locked(DataDirectory directory, String holder, @Nullable Throwable cause) {
        return new MemberFaultException(
                MessageCode.DATA_DIRECTORY_IN_USE,
                "The data directory " + directory.root() + " is in use by " + holder + ". Only one member may use"
                        + " a data directory. Either stop that process first, or give this member its own home.",
                cause);
    }

    private static String holder(FileChannel channel) {
        ByteBuffer text = ByteBuffer.allocate(ProcessFile.MAX_BYTES);
        try {
            channel.read(text, 0);
        } catch (IOException _) {
            return "another process";
        }
        return ProcessFile.idIn(text.array()).map(id -> "process " + id).orElse("another process");
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
