package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.rule.Ask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How members react if code inside Ratis is slow or fails at a chosen point. */
@Tag("long")
class InjectedFaultsTest {
    private static final Duration LONG = Duration.ofSeconds(40);
    private static final String APPEND_ARRIVES = "RaftServerImpl.appendEntries";
    private static final String APPEND_INSERTED = "RaftServerImpl.appendEntries.logComplete";
    private static final String VOTE_ASKED = "RaftServerImpl.requestVote";
    private static final String CALLED_TO_STAND = "RaftServerImpl.startLeaderElection";

    @TempDir
    Path directory;

    private final CountDownLatch release = new CountDownLatch(1);
    private RaftCluster cluster;
    private RatisClusterMember leader;
    private List<MemberId> followers;

    @BeforeEach
    void startThreeMembers() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        leader = cluster.leader();
        followers =
                cluster.ids().stream().filter(id -> !id.equals(leader.self())).toList();
    }

    @AfterEach
    void stop() {
        release.countDown();
        List.of(APPEND_ARRIVES, APPEND_INSERTED, VOTE_ASKED, CALLED_TO_STAND).forEach(CodeInjectionForTesting::remove);
        cluster.close();
    }

    @Test
    void aVoteWaitsForTheAppendWhoseTermWasChecked() throws InterruptedException {
        MemberId slow = followers.get(0);
        MemberId next = followers.get(1);
        Set<Thread> checking = ConcurrentHashMap.newKeySet();
        CountDownLatch inserted = new CountDownLatch(1);
        AtomicInteger votesAsked = new AtomicInteger();
        CodeInjectionForTesting.put(APPEND_ARRIVES, (local, remote, arguments) -> {
            if (is(local, slow)) {
                // The same threads deliver heartbeats, which insert nothing and need not wait.
                boolean inserts = ((AppendEntriesRequestProto) arguments[1]).getEntriesCount() > 0;
                checking.remove(Thread.currentThread());
                if (inserts) {
                    checking.add(Thread.currentThread());
                }
            }
            return true;
        });
        CodeInjectionForTesting.put(APPEND_INSERTED, (local, remote, arguments) -> {
            if (is(local, slow) && checking.contains(Thread.currentThread())) {
                inserted.countDown();
                awaitRelease();
            }
            return true;
        });
        CodeInjectionForTesting.put(VOTE_ASKED, (local, remote, arguments) -> {
            // Ignore earlier elections, which can happen on a busy machine.
            if (is(local, slow) && inserted.getCount() == 0) {
                votesAsked.incrementAndGet();
            }
            return true;
        });
        cluster.reserve(Ask.prevote(1, 0, 'A'));
        inserted.await();

        assertThat(leader.transferLeadership(Optional.of(next), LONG)).succeedsWithin(LONG);

        assertThat(votesAsked).hasValue(0);
        release.countDown();
        // The vote request may not arrive any more if the candidate has already cancelled the call.
        RaftCluster.patiently()
                .until(() -> cluster.member(slow).leadership().leader().isPresent());
        cluster.awaitEqualLedgers();
        cluster.assertNoFaults();
    }

    @Test
    void aTransferSkipsAMemberThatDoesNotStand() {
        AtomicReference<Object> first = new AtomicReference<>();
        CodeInjectionForTesting.put(CALLED_TO_STAND, (local, remote, arguments) -> {
            first.compareAndSet(null, local);
            if (local.equals(first.get())) {
                // It must not win either if the leader has to step down.
                followers.stream()
                        .filter(id -> id.toString().equals(local.toString()))
                        .forEach(id -> cluster.member(id).standForElection(false));
                throw new IllegalStateException("injected");
            }
            return true;
        });

        MemberId next = leader.transferLeadership(Optional.empty(), LONG).join();

        assertThat(next).isNotEqualTo(leader.self());
        assertThat(next.toString()).isNotEqualTo(first.get().toString());
    }

    @Test
    void aTransferToAMemberThatDoesNotStandFailsEarly() {
        CodeInjectionForTesting.put(CALLED_TO_STAND, (local, remote, arguments) -> {
            throw new IllegalStateException("injected");
        });

        assertThat(leader.transferLeadership(Optional.of(followers.get(0)), LONG))
                .failsWithin(LONG.dividedBy(2))
                .withThrowableThat()
                .withMessageContaining("Leadership did not move to " + followers.get(0));

        assertThat(cluster.commit(new Command.Noop())).isNotNull();
    }

    @Test
    void aTransferToAMemberThatDoesNotAnswerIsRefused() {
        MemberId gone = followers.get(0);
        cluster.stop(gone);
        RaftCluster.patiently()
                .untilAsserted(() -> assertThatThrownBy(() -> cluster.leader()
                                .transferLeadership(Optional.of(gone), LONG)
                                .join())
                        .hasMessageContaining("does not answer"));
    }

    @Test
    void membersCanStandAgainAfterTheyWereToldNotTo() {
        followers.forEach(id -> cluster.member(id).standForElection(false));
        cluster.stop(leader.self());
        RatisClusterMember one = cluster.member(followers.get(0));
        RatisClusterMember other = cluster.member(followers.get(1));
        RaftCluster.patiently().untilAsserted(() -> {
            assertThat(one.sinceLeaderHeard()).isGreaterThan(Duration.ofMillis(2500));
            assertThat(other.sinceLeaderHeard()).isGreaterThan(Duration.ofMillis(2500));
        });

        // Let both stand, because possibly only one of them has the leader's last entry.
        one.standForElection(true);
        other.standForElection(true);

        MemberId next = cluster.leader().self();
        for (RatisClusterMember member : List.of(one, other)) {
            RaftCluster.patiently().until(() -> member.leadership().leader().equals(Optional.of(next)));
        }
        cluster.assertNoFaults();
    }

    @Test
    void aFollowerThatCouldNotWriteTheNewTermEnds() throws IOException {
        MemberId broken = votedForLeader();
        MemberId next =
                followers.stream().filter(id -> !id.equals(broken)).findAny().orElseThrow();
        blockVoteFile(broken);

        assertThat(leader.transferLeadership(Optional.of(next), LONG)).succeedsWithin(LONG);

        RaftCluster.patiently()
                .until(() -> cluster.faults.get(broken).faults().contains(MessageCode.DISK_WRITE_FAILED));
    }

    @Test
    void aCandidateThatCouldNotWriteItsVoteEnds() throws IOException {
        // Break both, because possibly only one of them has the leader's last entry, and the other one cannot win a
        // vote.
        for (MemberId broken : followers) {
            blockVoteFile(broken);
        }

        leader.closeAtOnce();

        RaftCluster.patiently()
                .until(() -> followers.stream()
                        .anyMatch(id -> cluster.faults.get(id).faults().contains(MessageCode.RAFT_WORKER_DEAD)));
        assertThat(followers.stream().flatMap(id -> cluster.faults.get(id).details().stream()))
                .anyMatch(detail ->
                        detail.matches("This member is a candidate, but no election is running|Thread .+" + " died"));
    }

    /**
     * A follower that voted for the leader. One that had voted for itself could write the new term again and would
     * survive.
     */
    private MemberId votedForLeader() throws IOException {
        for (MemberId id : followers) {
            if (Files.readString(raftFiles(id).resolve("raft-meta"))
                    .contains("votedFor=" + leader.self().name())) {
                return id;
            }
        }
        throw new AssertionError("nobody voted for " + leader.self());
    }

    /** Blocks the temporary name under which Ratis first writes its vote file. */
    private void blockVoteFile(MemberId id) throws IOException {
        Files.createDirectory(raftFiles(id).resolve("raft-meta.tmp"));
    }

    private Path raftFiles(MemberId id) {
        String group = GroupLayout.groupId(RaftCluster.CLUSTER_ID).getUuid().toString();
        return directory.resolve(id.name()).resolve("raft").resolve(group).resolve("current");
    }

    private static boolean is(Object local, MemberId member) {
        return local.toString().equals(member.toString());
    }

    private void awaitRelease() {
        try {
            release.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
