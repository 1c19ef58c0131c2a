package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A busy machine can cause an election at any time, so each scene is repeated until it has run without one. */
@Tag("slow")
class FailedHandoverTest {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    @AutoClose
    private static RaftCluster cluster;

    @BeforeAll
    static void startThreeMembers(@TempDir Path directory) {
        cluster = RaftCluster.running(directory, 3);
    }

    @AfterEach
    void nothingWentWrong() {
        reset();
        cluster.assertNoFaults();
    }

    private static void reset() {
        for (RatisClusterMember member : cluster.members()) {
            member.standForElection(true);
            member.beforeHandover(() -> CompletableFuture.completedFuture(null));
        }
    }

    @Test
    void successorThatDoesNotStandCostsNoPause() {
        RaftCluster.patiently().untilAsserted(() -> {
            reset();
            RatisClusterMember leader = cluster.leader();
            RatisClusterMember successor = cluster.follower();
            AtomicBoolean prepared = new AtomicBoolean();
            leader.beforeHandover(() -> CompletableFuture.runAsync(() -> prepared.set(true)));
            successor.standForElection(false);

            TransferException failure = failedTransfer(leader, successor);

            assertThat(failure).hasMessageEndingWith(successor.self() + " does not stand for election");
            assertThat(failure.begun()).isFalse();
            assertThat(prepared).isFalse();
            assertThat(leader.submit(new Command.Noop()).join()).isInstanceOf(Submission.Applied.class);
        });
    }

    /** Ratis calls the successor on another thread. On its own thread, the refusal is always there when it looks. */
    @Test
    void clusterCommitsAgainAfterARefusalThatRatisNeverForgets() {
        RaftCluster.patiently().untilAsserted(() -> {
            reset();
            RatisClusterMember leader = cluster.leader();
            RatisClusterMember successor = cluster.follower();
            leader.beforeHandover(() -> CompletableFuture.runAsync(() -> successor.standForElection(false)));
            RaftServer.Division division = leader.running().division;
            Field field = division.getClass().getDeclaredField("serverExecutor");
            field.setAccessible(true);
            ExecutorService threads = (ExecutorService) field.get(division);
            field.set(division, MoreExecutors.newDirectExecutorService());
            try {
                assertThat(failedTransfer(leader, successor).begun()).isTrue();
            } finally {
                field.set(division, threads);
            }
        });

        RaftCluster.patiently()
                .untilAsserted(() -> assertThat(
                                cluster.leader().submit(new Command.Noop()).join())
                        .isInstanceOf(Submission.Applied.class));
    }

    @Test
    void secondHandoverWaitsForTheFirstAndSharesItsResult() {
        RaftCluster.patiently()
                .ignoreExceptionsInstanceOf(CompletionException.class)
                .untilAsserted(() -> {
                    RatisClusterMember leader = cluster.leader();
                    CompletableFuture<Void> prepared = new CompletableFuture<>();
                    leader.beforeHandover(() -> prepared);

                    CompletableFuture<MemberId> first = leader.transferLeadership(Optional.empty(), LIMIT);
                    CompletableFuture<MemberId> second = leader.transferLeadership(Optional.empty(), LIMIT);
                    prepared.complete(null);

                    assertThat(second.join()).isEqualTo(first.join()).isNotEqualTo(leader.self());
                });
    }

    @Test
    void leaderThatStopsHandsOverAndIsNotElectedAgain(@TempDir Path directory) {
        try (RaftCluster own = RaftCluster.running(directory, 3)) {
            RatisClusterMember stopping = own.leader();

            stopping.prepareToStop();
            stopping.standForElection(true);
            stopping.handOverLeadership(LIMIT.multipliedBy(10));

            assertThat(stopping.mayRequestVotes()).isFalse();
            RaftCluster.patiently()
                    .untilAsserted(() -> assertThat(
                                    failedTransfer(own.leader(), stopping).begun())
                            .isFalse());
            own.assertNoFaults();
        }
    }

    private static TransferException failedTransfer(RatisClusterMember leader, RatisClusterMember successor) {
        Throwable failure = catchThrowable(leader.transferLeadership(Optional.of(successor.self()), LIMIT)::join);
        assertThat(failure).hasCauseInstanceOf(TransferException.class);
        return (TransferException) failure.getCause();
    }
}
