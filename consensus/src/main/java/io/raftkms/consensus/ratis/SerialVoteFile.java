package io.raftkms.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.jspecify.annotations.NullMarked;

/**
 * Lets one thread at a time write the Raft vote file. Ratis writes a candidate's vote for itself without its usual
 * lock, and every write uses the same temporary file. Two writers would mix their votes in that file, even after one of
 * them has renamed it into place (decision 0009).
 */
@NullMarked
final class SerialVoteFile implements RaftStorageMetadataFile {
    private final RaftStorageMetadataFile file;

    SerialVoteFile(RaftStorageMetadataFile file) {
        this.file = file;
    }

    /** Wraps the vote file of an initialized storage. Uses private fields of Ratis 3.3. */
    @SuppressWarnings("unchecked") // Ratis uses the content of the reference only through this interface.
    static void install(RaftStorage storage) throws IOException {
        try {
            ((AtomicReference<RaftStorageMetadataFile>) field(field(storage, "metaFile"), "ref"))
                    .updateAndGet(SerialVoteFile::new);
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot guard the Raft vote file in this version of Ratis", e);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Override
    public RaftStorageMetadata getMetadata() throws IOException {
        return file.getMetadata();
    }

    /** Skips the vote of a term that ended while its writer waited. Such a vote is never sent. */
    @Override
    public synchronized void persist(RaftStorageMetadata vote) throws IOException {
        if (vote.getTerm() >= file.getMetadata().getTerm()) {
            file.persist(vote);
        }
    }
}
