package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CommitNoticeTest {
    private static final Timeouts RARE_HEARTBEATS = new Timeouts(Duration.ofSeconds(2), Duration.ofMillis(2200));
    /** A member with these never stands for election in a test. */
    private static final Timeouts PATIENT = new Timeouts(Duration.ofMinutes(5), Duration.ofMinutes(10));

    @Test
    void commitsWithoutAHeartbeatAndChangesNeitherTermNorLeader(@TempDir Path directory) {
        try (RaftCluster cluster = new RaftCluster(directory, RatisTuning.PRODUCTION, 3)) {
            List<MemberId> ids = cluster.ids();
            cluster.start(ids.get(0), RatisTuning.PRODUCTION, RARE_HEARTBEATS);
            ids.subList(1, 3).forEach(id -> cluster.start(id, RatisTuning.PRODUCTION, PATIENT));
            RatisClusterMember leader = cluster.leader();
            RatisClusterMember follower = cluster.member(ids.get(1));
            long index = cluster.commit(new Command.Noop()).index();
            long term = RaftCluster.patiently()
                    .until(
                            () -> leader.followerHas(follower.self(), index)
                                    ? leader.announceCommit(follower.self(), index)
                                    : OptionalLong.empty(),
                            OptionalLong::isPresent)
                    .orElseThrow();
            leader.silence().begin(Silence.LONGEST);

            follower.learnCommit(leader.self(), term + 1, index + 1);
            follower.learnCommit(ids.get(2), term, index + 1);

            assertThat(follower.leadership().term()).isEqualTo(term);
            assertThat(follower.leadership().leader()).contains(leader.self());

            follower.learnCommit(leader.self(), term, index + 1);
            follower.learnCommit(leader.self(), term, index);

            RaftCluster.patiently().until(() -> follower.status().appliedIndex() == index);
            assertThat(leader.announceCommit(follower.self(), index + 1)).isEmpty();
            cluster.assertNoFaults();
        }
    }

    @Test
    void followerExpectsAnEntryAsSoonAsItIsAppended(@TempDir Path directory) {
        try (RaftCluster cluster = RaftCluster.running(directory, 3)) {
            cluster.commit(new Command.Noop());
            RatisClusterMember follower = cluster.follower();
            RaftCluster.patiently()
                    .until(() -> follower.status().appliedIndex()
                            == cluster.leader().status().appliedIndex());
            CompletableFuture<LedgerState> expected =
                    follower.nextAppend().thenApplyAsync(appended -> follower.expectedLedger());

            cluster.enrol();

            assertThat(expected)
                    .succeedsWithin(RaftCluster.PATIENCE)
                    .matches(ledger -> ledger.key(RaftCluster.KEY).isPresent());
            cluster.assertNoFaults();
        }
    }
}
