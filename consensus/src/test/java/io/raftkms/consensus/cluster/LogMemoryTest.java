package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.ManyChains;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis keeps the log on the heap, of which a member has only 256 MB. */
@Tag("slow")
class LogMemoryTest {
    /** Includes the replies that Ratis keeps for a minute, which are few at the rate of real chains. */
    private static final double MOST_MEGABYTES = 64;

    private static final int CHAINS = 250;
    private static final int MEASUREMENTS = 8;

    @Test
    void fullLogLeavesHalfOfTheHeapFree(@TempDir Path directory) {
        RatisTuning sizes = RatisTuning.PRODUCTION;
        long heights = (sizes.purgeKept() + 3 * sizes.snapshotEvery()) / CHAINS;
        ManyChains chains = new ManyChains(CHAINS);
        try (RaftCluster cluster = RaftCluster.running(directory, sizes, 1)) {
            chains.enrolments().forEach(cluster::commit);
            double before = ManyChains.liveMegabytes();
            double most = before;
            for (long height = 1; height <= heights; height++) {
                List<Command> round = LongStream.range((height - 1) * CHAINS, height * CHAINS)
                        .mapToObj(chains::reservation)
                        .toList();
                RaftCluster.patiently()
                        .until(() -> RaftCluster.submitAll(cluster.leader(), round.stream()).stream()
                                .allMatch(Submission.Applied.class::isInstance));
                if (height % (heights / MEASUREMENTS) == 0) {
                    most = Math.max(most, ManyChains.liveMegabytes());
                }
            }

            assertThat(most - before).isLessThanOrEqualTo(MOST_MEGABYTES);
            cluster.assertNoFaults();
        }
    }
}
