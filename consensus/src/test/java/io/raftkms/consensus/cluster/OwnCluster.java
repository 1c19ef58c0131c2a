package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import java.nio.file.Path;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Tests in which each case has a cluster of its own, and no member may have reported a fault at the end. */
abstract class OwnCluster {
    /**
     * A snapshot every 20 entries, after which its entries are purged from the log at once, even if another member
     * still needs them.
     */
    static final RatisTuning HASTY =
            new RatisTuning(SizeInBytes.valueOf("4KB"), SizeInBytes.valueOf("4KB"), 20, 1, 0, true);

    @TempDir
    Path directory;

    RaftCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
        cluster.assertNoFaults();
    }

    /** The exception with which the leader refuses to change this membership. */
    GroupChangeException refused(GroupChange change, GroupConfiguration from) {
        Throwable failure = catchThrowable(() ->
                cluster.leader().changeGroup(change, from, RaftCluster.PATIENCE).join());
        assertThat(failure).hasCauseInstanceOf(GroupChangeException.class);
        return (GroupChangeException) failure.getCause();
    }
}
