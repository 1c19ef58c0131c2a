package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DiskFault;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.function.CheckedConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Lets one thread at a time write the Raft vote file. Ratis writes a candidate's vote for itself without its usual
 * lock, and every write uses the same temporary file. Two writers would mix their votes in that file, even after one of
 * them has renamed it into place (decision 0009).
 */
@NullMarked
final class SerialVoteFile implements RaftStorageMetadataFile {
    private static final int LONGEST_VOTE_BYTES = 1024;

    private final RaftStorageMetadataFile file;
    private final Path path;
    private final FailStop failStop;
    private final CheckedConsumer<Long, IOException> loaded;

    SerialVoteFile(
            RaftStorageMetadataFile file, Path path, FailStop failStop, CheckedConsumer<Long, IOException> loaded) {
        this.file = file;
        this.path = path;
        this.failStop = failStop;
        this.loaded = loaded;
    }

    /**
     * Wraps the vote file of an initialized storage. Uses private fields of Ratis 3.3.
     *
     * @param loaded gets the term after Ratis has opened its log, and before it takes a role; may fail the start
     */
    @SuppressWarnings("unchecked") // Ratis uses the content of the reference only through this interface.
    static SerialVoteFile install(RaftStorage storage, FailStop failStop, CheckedConsumer<Long, IOException> loaded)
            throws IOException {
        Path path = storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta");
        try {
            return (SerialVoteFile)
                    ((AtomicReference<RaftStorageMetadataFile>) field(field(storage, "metaFile"), "ref"))
                            .updateAndGet(file -> new SerialVoteFile(file, path, failStop, loaded));
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot guard the Raft vote file in this version of Ratis", e);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Ratis calls this only at its start. */
    @Override
    public RaftStorageMetadata getMetadata() throws IOException {
        RaftStorageMetadata vote = file.getMetadata();
        loaded.accept(vote.getTerm());
        return vote;
    }

    /**
     * Skips the vote of a term that ended while its writer waited. Such a vote is never sent. A shortage or a full
     * disk terminates the process here: Ratis would hide the cause, and the missing vote would then look like a
     * failed disk.
     */
    @Override
    public synchronized void persist(RaftStorageMetadata vote) throws IOException {
        if (vote.getTerm() < file.getMetadata().getTerm()) {
            return;
        }
        try {
            reserveDirectMemory();
            file.persist(vote);
        } catch (OutOfMemoryError e) {
            failStop.halt(MessageCode.OUT_OF_MEMORY, "Cannot write " + path + ": " + e.getMessage(), e);
            throw e;
        } catch (IOException e) {
            MessageCode fault = DiskFault.kind(e);
            if (fault != MessageCode.DISK_WRITE_FAILED) {
                failStop.halt(fault, "Cannot write " + path + ": " + DiskFault.rootReason(e), e);
            }
            throw e;
        }
    }

    /**
     * Reports a fault of a thread that has read the file, but only after the current write. A failed write leaves an
     * empty file, and only the writer knows whether the cause allows a restart.
     */
    synchronized void haltAfterWrite(MessageCode fault, String detail, Throwable cause) {
        failStop.halt(fault, detail, cause);
    }

    /**
     * Java keeps the direct buffer of this read for the thread's next write. Without such a buffer, Ratis would put an
     * empty file in place, which another thread could find before the process has exited.
     */
    private void reserveDirectMemory() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            in.readNBytes(LONGEST_VOTE_BYTES);
        }
    }
}
