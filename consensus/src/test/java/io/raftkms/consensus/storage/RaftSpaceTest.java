package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftSpaceTest {
    @TempDir
    Path directory;

    @Test
    void addsUpLogAndSnapshotsOfAllGroups() throws IOException {
        write("raft/one/current/log_0-9", 100);
        write("raft/one/current/log_inprogress_10", 20);
        write("raft/one/current/raft-meta", 1000);
        write("raft/one/sm/snapshot.1_9", 7);
        write("raft/two/current/log_0-3", 3);

        assertThat(RaftSpace.of(new DataDirectory(directory))).isEqualTo(new RaftSpace(123, 7));
    }

    @Test
    void memberWithoutRaftFilesTakesNoSpace() {
        assertThat(RaftSpace.of(new DataDirectory(directory))).isEqualTo(RaftSpace.NONE);
    }

    private void write(String name, int bytes) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, new byte[bytes]);
    }
}
