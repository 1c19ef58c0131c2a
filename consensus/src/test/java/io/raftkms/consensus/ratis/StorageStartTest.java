package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageStartTest {
    private static final String GROUP = "group";

    private final RaftProperties properties = new RaftProperties();
    private Path raft;
    private Path group;

    @BeforeEach
    void startForTheFirstTime(@TempDir Path data) throws IOException {
        raft = data.resolve("raft");
        group = raft.resolve(GROUP);
        open(StorageStart.prepare(properties, group));
    }

    @Test
    void laterStartKeepsTheLog() throws IOException {
        Path segment = Files.writeString(group.resolve("current/log_0-1"), "entries");

        open(StorageStart.prepare(properties, group));

        assertThat(segment).hasContent("entries");
        assertThat(raft.toFile().list()).containsExactly(GROUP);
    }

    @Test
    void startFailsInsteadOfFormattingIfRatisCannotListTheDirectory() throws IOException {
        StartupOption option = StorageStart.prepare(properties, group);
        // Ratis gets the same answer for a missing directory as for a lack of file descriptors.
        Files.move(raft, raft.resolveSibling("hidden"));

        assertThatIOException().isThrownBy(() -> open(option));
        assertThat(raft).doesNotExist();
    }

    private void open(StartupOption option) throws IOException {
        StorageImplUtils.initRaftStorage(GROUP, option, properties).close();
    }
}
