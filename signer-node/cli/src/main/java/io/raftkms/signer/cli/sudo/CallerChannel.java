package io.raftkms.signer.cli.sudo;

import io.raftkms.signer.cli.sudo.FileMessage.Verb;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.Arrays;

/** A file that the {@link FileServer} has open. It can be read or written in sequence, fsynced, and locked as a whole. */
final class CallerChannel extends FileChannel {
    private static final long LOCK_RETRY_MILLIS = 100;

    private final CallerFiles files;
    private final Path path;
    private final long handle;

    CallerChannel(CallerFiles files, Path path, long handle) {
        this.files = files;
        this.path = path;
        this.handle = handle;
    }

    private FileMessage ask(Verb verb, long number, byte[] bytes) throws IOException {
        return files.ask(new FileMessage(verb, path.toString(), handle, number, bytes))
                .orElseThrow();
    }

    private long ask(Verb verb, long number) throws IOException {
        return ask(verb, number, new byte[0]).handle();
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        FileMessage read = ask(Verb.READ, target.remaining(), new byte[0]);
        target.put(read.bytes());
        Arrays.fill(read.bytes(), (byte) 0);
        return (int) read.handle();
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int read(ByteBuffer target, long position) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        byte[] content = new byte[Math.min(source.remaining(), FileMessage.MAX_BYTES)];
        source.get(source.position(), content);
        try {
            int written = (int) ask(Verb.WRITE, 0, content).handle();
            source.position(source.position() + written);
            return written;
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer source, long position) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long position() throws IOException {
        return ask(Verb.POSITION, 0);
    }

    @Override
    public FileChannel position(long position) throws IOException {
        ask(Verb.SEEK, position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return ask(Verb.SIZE, 0);
    }

    @Override
    public void force(boolean metadata) throws IOException {
        ask(Verb.FORCE, 0);
    }

    /** The lock ends when the channel is closed. */
    @Override
    public FileLock tryLock(long position, long size, boolean shared) throws IOException {
        if (ask(Verb.TRY_LOCK, 0) == 0) {
            return null;
        }
        return new FileLock(this, position, size, false) {
            @Override
            public boolean isValid() {
                return isOpen();
            }

            @Override
            public void release() throws IOException {
                CallerChannel.this.close();
            }
        };
    }

    /** Waits here, because a server that waited would not notice when the command exits. */
    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
        FileLock lock = tryLock(position, size, shared);
        while (lock == null) {
            try {
                Thread.sleep(LOCK_RETRY_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new FileLockInterruptionException();
            }
            lock = tryLock(position, size, shared);
        }
        return lock;
    }

    @Override
    protected void implCloseChannel() throws IOException {
        ask(Verb.CLOSE, 0);
    }

    @Override
    public FileChannel truncate(long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw new UnsupportedOperationException();
    }
}
