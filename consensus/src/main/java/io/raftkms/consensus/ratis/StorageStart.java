package io.raftkms.consensus.ratis;

import java.io.File;
import java.io.IOException;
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
 *
 * <p>Until its first membership is saved, Ratis keeps the configured members in {@code raft-meta.bootstrap}. It refuses to
 * start if a failed write has left that file incomplete, or if the configured members have changed. raftkms passes the
 * members at every start, so this class deletes the file, and Ratis writes a new one.
 */
@NullMarked
public final class StorageStart {
    /** A second storage directory, which is never created. */
    private static final String ABSENT = "absent";

    /** Ratis also refuses to format a directory in which a crash has left only the temporary file. */
    private static final List<String> BOOTSTRAP_FILES = List.of("raft-meta.bootstrap", "raft-meta.bootstrap.tmp");

    private StorageStart() {}

    /**
     * Sets the storage directories, deletes the initial members of an earlier start, and returns the option with which
     * Ratis must start.
     *
     * @param group the directory {@code raft/GROUP-UUID}
     */
    public static StartupOption prepare(RaftProperties properties, Path group) throws IOException {
        File raft = Objects.requireNonNull(group.getParent()).toFile();
        if (Files.notExists(group)) {
            RaftServerConfigKeys.setStorageDir(properties, List.of(raft));
            return StartupOption.FORMAT;
        }
        for (String name : BOOTSTRAP_FILES) {
            Files.deleteIfExists(group.resolve("current").resolve(name));
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(raft, new File(raft, ABSENT)));
        return StartupOption.RECOVER;
    }
}
