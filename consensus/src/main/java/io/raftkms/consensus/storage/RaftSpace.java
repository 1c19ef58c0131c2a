package io.raftkms.consensus.storage;

import java.io.File;
import java.util.Optional;

/**
 * The disk space used by Raft's files.
 *
 * @param logBytes size of the log segments, including the space that Ratis allocates for the next entries
 * @param snapshotBytes size of the snapshots and their checksum files
 */
public record RaftSpace(long logBytes, long snapshotBytes) {
    /** No files. */
    public static final RaftSpace NONE = new RaftSpace(0, 0);

    private static final File[] NO_FILES = {};

    /** Adds up the sizes of a member's Raft files. A file that Ratis deletes meanwhile counts as empty. */
    public static RaftSpace of(DataDirectory data) {
        long log = 0;
        long snapshots = 0;
        for (File group : files(data.raft().toFile())) {
            RaftFiles raft = new RaftFiles(group.toPath().resolve("current"));
            log += size(raft.current().toFile(), "log_");
            snapshots += size(raft.snapshotDirectory().toFile(), "snapshot.");
        }
        return new RaftSpace(log, snapshots);
    }

    private static long size(File directory, String prefix) {
        long bytes = 0;
        for (File file : files(directory)) {
            if (file.getName().startsWith(prefix)) {
                bytes += file.length();
            }
        }
        return bytes;
    }

    private static File[] files(File directory) {
        return Optional.ofNullable(directory.listFiles()).orElse(NO_FILES);
    }
}
