package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ratis.BrokenStreams;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.storage.MemberStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A deposed leader returns with uncommitted entries, and its log writer hangs before their truncation. The entries that
 * replace them are then only in its memory, at indexes that it had fsynced before.
 */
@NullMarked
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class PendingTruncationTest extends OwnCluster {
    private static final int UNCOMMITTED = 20;
    /** How long a wrong outcome has to appear. It includes the records that a member writes every second. */
    private static final Duration WATCHED = Duration.ofSeconds(2);

    /** A leader that is cut off keeps appending entries until the upper bound. */
    private static final Timeouts PATIENT = new Timeouts(Duration.ofMillis(200), Duration.ofSeconds(5));

    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
    private RatisClusterMember deposed;
    private RatisClusterMember successor;
    private RatisClusterMember third;
    private long shared;

    @BeforeEach
    void returnWithAHangingLogWriter() {
        cluster = new RaftCluster(directory, RatisTuning.PRODUCTION, 3);
        List<MemberId> ids = cluster.ids();
        for (MemberId id : ids) {
            cluster.start(id, RatisTuning.PRODUCTION, PATIENT);
            cluster.member(id).standForElection(false);
        }
        deposed = cluster.member(ids.get(0));
        successor = cluster.member(ids.get(1));
        third = cluster.member(ids.get(2));
        ElectionTimer.elect(deposed, cluster.members());
        cluster.enrol();
        cluster.awaitEqualLedgers();
        appendUncommitted();

        ElectionTimer.elect(successor, cluster.members());
        patiently().until(() -> successor.submit(vote(1)).join() instanceof Submission.Applied);
        Cables.plug(deposed);
        awaitLogOfSuccessor(deposed);
        awaitLogOfSuccessor(third);
    }

    /** The log writer reports an fsync before it raises the flush index, and hangs in the report of the last entry. */
    private void appendUncommitted() {
        RaftLog log = log(deposed);
        shared = log.getNextIndex() - 1;
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        deposed.onFsync(nanos -> {
            if (log.getFlushIndex() >= shared + UNCOMMITTED) {
                hangs.complete(null);
                diskAnswers.join();
            }
        });
        Cables.unplug(deposed);
        for (int height = 1; height <= UNCOMMITTED; height++) {
            CompletableFuture<Submission> unused = deposed.submit(vote(height));
        }
        patiently().until(() -> log.getFlushIndex() >= shared + UNCOMMITTED);
        CompletableFuture<Submission> unused = deposed.submit(vote(UNCOMMITTED + 1));
        patiently().until(hangs::isDone);
    }

    private void awaitLogOfSuccessor(RatisClusterMember member) {
        patiently()
                .until(() -> log(successor)
                        .getLastEntryTermIndex()
                        .equals(log(member).getLastEntryTermIndex()));
    }

    @AfterEach
    void releaseTheLogWriter() {
        diskAnswers.complete(null);
        deposed.onFsync(nanos -> {});
    }

    @Test
    void leaderAnswersNoReservationThatOnlyOneFollowerHasFsynced() {
        successor.standForElection(false);
        Cables.unplug(successor);
        patiently().until(() -> third.sinceLeaderHeard().compareTo(PATIENT.min().multipliedBy(2)) > 0);
        deposed.standForElection(true);
        List<CompletableFuture<Submission>> outcomes = new CopyOnWriteArrayList<>();

        patiently().pollInterval(PATIENT.min()).during(WATCHED).untilAsserted(() -> {
            ElectionTimer.expire(deposed);
            outcomes.add(deposed.submit(vote(7)));
            assertThat(outcomes).noneMatch(outcome -> outcome.getNow(null) instanceof Submission.Applied);
        });

        diskAnswers.complete(null);
        ElectionTimer.elect(deposed, cluster.members());
        Cables.plug(successor);
        assertThat(cluster.reserve(Ask.prevote(8, 0, 'A'))).isInstanceOf(Decision.Reserve.class);
    }

    @Test
    void followerAppliesNothingThatAKillWouldLose() throws IOException, MemberFaultException {
        // The entries that are sent again carry the commit index.
        successor.running().appenders.values().forEach(BrokenStreams::breakStreams);

        patiently()
                .during(WATCHED)
                .untilAsserted(
                        () -> assertThat(deposed.running().division.getInfo().getLastAppliedIndex())
                                .as("the last applied entry")
                                .isLessThanOrEqualTo(shared));

        passStartChecksAfterAKill();
        diskAnswers.complete(null);
        cluster.awaitEqualLedgers();
    }

    private void passStartChecksAfterAKill() throws IOException, MemberFaultException {
        Path copy = directory.resolve("killed");
        Copies.copy(deposed.settings.dataDirectory(), copy);
        MemberSettings own = deposed.settings;
        MemberSettings settings = new MemberSettings(
                own.clusterId(), own.self(), own.bindHost(), own.members(), copy, own.tls(), own.timeouts(), false);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (MemberStore store = PortlessMember.open(settings, timer, new RecordedFailStop())) {
            assertThat(store.raftData().highestIndex()).isEqualTo(shared + UNCOMMITTED + 1);
        } finally {
            timer.shutdownNow();
        }
    }

    private static Command vote(int height) {
        return RaftCluster.reservation(Ask.prevote(height, 0, 'A'));
    }

    private static RaftLog log(RatisClusterMember member) {
        return member.running().division.getRaftLog();
    }
}
