package io.raftkms.consensus.ratis;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.jspecify.annotations.NullMarked;

/**
 * Lets Ratis format a group's directory only if that directory does not exist.
 *
 * <p>Ratis 3.3 looks for the directory with {@link File#listFiles}, and takes a failed listing for an empty one. A lack of
 * file descriptors is enough for that. With one storage directory, Ratis then formats the group's directory, which deletes
 * the log and the Raft votes. With several storage directories, it fails instead.
 */
@NullMarked
public final class StorageStart {
    /** A second storage directory, which is never created. */
    private static final String ABSENT = "absent";

    private StorageStart() {}

    /**
     * Sets the storage directories, and returns the option with which Ratis must start.
     *
     * @param group the directory {@code raft/GROUP-UUID}
     */
    public static StartupOption prepare(RaftProperties properties, Path group) {
        File raft = Objects.requireNonNull(group.getParent()).toFile();
        if (Files.notExists(group)) {
            RaftServerConfigKeys.setStorageDir(properties, List.of(raft));
            return StartupOption.FORMAT;
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(raft, new File(raft, ABSENT)));
        return StartupOption.RECOVER;
    }
}
