package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Heartbeats would hide an entry that nobody sends, so the leader of this test sends none. */
@Tag("slow")
class PromptReplicationTest {
    private static final Timeouts FIRST_LEADER = new Timeouts(Duration.ofSeconds(2), Duration.ofMillis(2200));
    private static final Timeouts NO_HEARTBEATS = new Timeouts(Duration.ofMinutes(5), Duration.ofMinutes(10));

    @Test
    void entriesOfSeveralThreadsAreCommittedWithoutAHeartbeat(@TempDir Path directory) {
        try (RaftCluster cluster = new RaftCluster(directory, RatisTuning.PRODUCTION, 3)) {
            List<MemberId> ids = cluster.ids();
            cluster.start(ids.get(0), RatisTuning.PRODUCTION, FIRST_LEADER);
            ids.subList(1, 3).forEach(id -> cluster.start(id, RatisTuning.PRODUCTION, NO_HEARTBEATS));
            RatisClusterMember leader = cluster.member(ids.get(1));
            cluster.commit(new Command.Noop());
            RaftCluster.patiently().ignoreExceptions().until(() -> {
                if (cluster.member(ids.get(0)).leadership().ready()) {
                    cluster.member(ids.get(0))
                            .transferLeadership(Optional.of(leader.self()), RaftCluster.PATIENCE)
                            .join();
                }
                return leader.leadership().ready();
            });
            cluster.stop(ids.get(0));

            for (int round = 0; round < 100; round++) {
                int threads = 1 + round % 4;
                long expected = leader.status().appliedIndex() + threads;
                List<CompletableFuture<Submission>> submitted = Stream.generate(() -> submitOnOwnThread(leader))
                        .limit(threads)
                        .toList();
                submitted.forEach(CompletableFuture::join);
                RaftCluster.patiently()
                        .pollInterval(Duration.ofMillis(1))
                        .untilAsserted(
                                () -> assertThat(leader.status().appliedIndex()).isGreaterThanOrEqualTo(expected));
            }
            cluster.assertNoFaults();
        }
    }

    private static CompletableFuture<Submission> submitOnOwnThread(RatisClusterMember leader) {
        return CompletableFuture.completedFuture(new Command.Noop())
                .thenComposeAsync(leader::submit, task -> new Thread(task).start());
    }
}
