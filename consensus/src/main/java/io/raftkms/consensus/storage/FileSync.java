package io.raftkms.consensus.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/**
 * Fsyncs a file that is written through a stream. {@link java.io.FileDescriptor#sync} hides the system's error, so a
 * full disk would look like a broken one. An interrupt would close a {@link java.nio.channels.FileChannel}. An
 * asynchronous channel has neither flaw, and its fsync runs on the calling thread.
 *
 * <p>Open it before the first write: Linux reports a failed write-back to every descriptor that was open at the time.
 */
@NullMarked
final class FileSync implements Closeable {
    private final AsynchronousFileChannel channel;

    /** @param file must exist */
    FileSync(Path file) throws IOException {
        channel = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE);
    }

    void force() throws IOException {
        channel.force(true);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
