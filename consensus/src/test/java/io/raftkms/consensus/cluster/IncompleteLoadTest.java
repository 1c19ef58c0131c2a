package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.GroupLayout;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ratis takes a file whose {@code stat} fails for a missing or empty one. These tests change a file after the start checks,
 * while the member waits for the others.
 */
@Tag("slow")
class IncompleteLoadTest extends OwnCluster {
    private MemberId self;
    private Path current;

    @BeforeEach
    void passTheStartChecks() throws IOException {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        cluster.awaitEqualLedgers();
        cluster.stopAll();
        self = cluster.ids().get(0);
        current = directory
                .resolve(self.name())
                .resolve("raft")
                .resolve(GroupLayout.groupId(RaftCluster.CLUSTER_ID).getUuid().toString())
                .resolve("current");
        // A killed member has no snapshot of its last entries.
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(current.resolveSibling("sm"))) {
            for (Path file : snapshots) {
                Files.delete(file);
            }
        }
        cluster.start(self);
    }

    @Test
    void startFailsWithoutTheRaftVote() throws IOException {
        assertStartFailsOnlyWhileItFinds(current.resolve("raft-meta"), "term=0\nvotedFor=\n");
    }

    /** Ratis deletes the segment. Unless it is put back, as here, the next start meets a disk that has lost data. */
    @Test
    void startFailsWithoutTheOpenSegment() throws IOException {
        assertStartFailsOnlyWhileItFinds(openSegment(), "");
    }

    private Path openSegment() throws IOException {
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(current, "log_inprogress_*")) {
            return segments.iterator().next();
        }
    }

    private void assertStartFailsOnlyWhileItFinds(Path file, String content) throws IOException {
        byte[] whole = Files.readAllBytes(file);
        Files.writeString(file, content);

        cluster.ids().stream().filter(id -> !id.equals(self)).forEach(cluster::start);

        List<MessageCode> faults = cluster.faults.get(self).faults();
        RaftCluster.patiently().until(() -> !faults.isEmpty());
        assertThat(faults).containsExactly(MessageCode.RAFT_START_FAILED);

        cluster.closeEnded(self);
        Files.write(file, whole);
        cluster.start(self);
        cluster.awaitEqualLedgers();
    }
}
