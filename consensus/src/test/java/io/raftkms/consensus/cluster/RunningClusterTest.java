package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.peer.PeerCallException;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RunningClusterTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @AutoClose
    private static RaftCluster cluster;

    @BeforeAll
    static void startThreeMembers(@TempDir Path directory) {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
    }

    @AfterEach
    void nothingWentWrong() {
        cluster.assertNoFaults();
    }

    @Test
    void electsOneLeaderThatAllFollow() {
        MemberId leader = cluster.leader().self();

        RaftCluster.patiently()
                .untilAsserted(() -> assertThat(cluster.members())
                        .allSatisfy(member ->
                                assertThat(member.leadership().leader()).contains(leader)));
        assertThat(cluster.members())
                .filteredOn(member -> member.leadership().role() == RaftRole.LEADER)
                .hasSize(1);
    }

    @Test
    void reservesOnTheLeaderAndAppliesEverywhere() {
        Ask prevote = Ask.prevote(10, 0, 'A');

        Decision decision = cluster.reserve(prevote);

        assertThat(decision).isEqualTo(new Decision.Reserve(prevote.on(RaftCluster.CHAIN)));
        cluster.awaitEqualLedgers();
        assertThat(cluster.follower().ledger().key(RaftCluster.KEY)).isPresent();
    }

    @Test
    void keepsTheConfiguredAddressOfAMemberWhenAnOldAddressIsReported() {
        RatisClusterMember leader = cluster.leader();
        MemberSettings.Member moved = cluster.configured(cluster.follower().self());
        List<Integer> oldPorts = FreePorts.take(2);
        MemberSettings.Member old =
                new MemberSettings.Member(moved.id(), moved.host(), oldPorts.get(0), oldPorts.get(1));
        List<MemberSettings.Member> reported = leader.group().members().stream()
                .map(one -> one.equals(moved) ? old : one)
                .toList();

        leader.missed(new GroupConfiguration(leader.group().index(), true, false, reported));

        assertThat(leader.clients.members()).contains(moved);
        assertThat(leader.callStatus(moved.id(), new byte[0], SOON)).succeedsWithin(SOON);
    }

    @Test
    void everyMemberLearnsOfTheFirstCommit() {
        assertThat(cluster.members())
                .hasSize(3)
                .allSatisfy(member -> assertThat(member.firstLeaderCommit()).succeedsWithin(RaftCluster.PATIENCE));
    }

    @Test
    void doesNotAppendWhatIsSubmittedOnAFollower() {
        RatisClusterMember follower = cluster.follower();

        Submission submission = follower.submit(new Command.Noop()).join();

        assertThat(submission).isInstanceOfSatisfying(Submission.NoOutcome.class, outcome -> {
            assertThat(outcome.neverAppended()).isTrue();
            assertThat(outcome.leader()).contains(cluster.leader().self());
        });
    }

    @Test
    void leaderKnowsWithoutALogEntryThatItsLedgerIsCurrent() {
        RatisClusterMember leader = cluster.leader();
        long last = cluster.commit(new Command.Noop()).index();

        assertThat(leader.ledgerIsCurrent().join()).isEmpty();

        assertThat(cluster.commit(new Command.Noop()).index()).isEqualTo(last + 1);
        assertThat(cluster.follower().ledgerIsCurrent().join())
                .hasValueSatisfying(reason -> assertThat(reason).contains("not the leader"));
    }

    /** Ratis loads the timer as a service. Without the service file, no fsync would be reported. */
    @Test
    void reportsEachFsyncAndTheTimeOfACommit() {
        RatisClusterMember leader = cluster.leader();
        List<Long> fsyncs = new CopyOnWriteArrayList<>();
        leader.onFsync(fsyncs::add);
        long before = System.nanoTime();

        Submission submission = leader.submit(new Command.Noop()).join();

        assertThat(submission).isInstanceOfSatisfying(Submission.Applied.class, applied -> {
            Submission.Times times = applied.times().orElseThrow();
            assertThat(times.appended()).isBetween(before, times.committed());
            assertThat(times.committed()).isLessThanOrEqualTo(System.nanoTime());
        });
        // Wait for it, because two followers may have been faster than the leader's own disk.
        RaftCluster.patiently().untilAsserted(() -> assertThat(fsyncs).isNotEmpty());
        assertThat(fsyncs).allSatisfy(nanos -> assertThat(nanos).isPositive());
    }

    @Test
    void completesSubmissionsOnItsOwnThreads() {
        CompletableFuture<String> thread = cluster.leader()
                .submit(new Command.Noop())
                .thenApply(outcome -> Thread.currentThread().getName());

        assertThat(thread.join()).doesNotContain("StateMachineUpdater");
    }

    @Test
    void carriesManySubmissionsAtOnce() {
        RatisClusterMember leader = cluster.leader();
        List<CompletableFuture<Submission>> submitted = new CopyOnWriteArrayList<>();

        for (int i = 0; i < 200; i++) {
            submitted.add(leader.submit(new Command.Noop()));
        }

        assertThat(submitted)
                .allSatisfy(future -> assertThat(future.join())
                        .isInstanceOfSatisfying(
                                Submission.Applied.class,
                                applied -> assertThat(applied.answer()).isEqualTo(new Answer.Done())));
    }

    @Test
    void movesLeadershipToTheNamedMember() {
        RatisClusterMember follower = cluster.follower();
        List<Leadership> seen = new CopyOnWriteArrayList<>();
        follower.onLeadership(seen::add);

        // The named member has only the time of one election. Try again if it misses that on a busy machine, or
        // loses leadership there before it is ready.
        RaftCluster.patiently()
                .ignoreExceptionsInstanceOf(CompletionException.class)
                .until(() -> {
                    RatisClusterMember leader = cluster.leader();
                    if (leader != follower) {
                        MemberId after = leader.transferLeadership(Optional.of(follower.self()), SOON)
                                .join();
                        assertThat(after).isEqualTo(follower.self());
                    }
                    return follower.leadership().ready();
                });

        RaftCluster.patiently().untilAsserted(() -> assertThat(seen).last().isEqualTo(follower.leadership()));
        assertThat(seen).isSortedAccordingTo((one, other) -> Long.compare(one.term(), other.term()));
    }

    @Test
    void movesLeadershipToAnyMember() {
        RatisClusterMember before = cluster.leader();

        MemberId after = before.transferLeadership(Optional.empty(), SOON).join();

        assertThat(after).isNotEqualTo(before.self());
        RaftCluster.patiently().until(() -> cluster.member(after).leadership().ready());
    }

    @Test
    void aTransferToTheLeaderSucceedsWithoutAnElection() {
        RatisClusterMember leader = cluster.leader();
        long term = leader.leadership().term();

        assertThat(leader.transferLeadership(Optional.of(leader.self()), SOON)).isCompletedWithValue(leader.self());
        assertThat(leader.leadership().term()).isEqualTo(term);
    }

    @Test
    void refusesToTransferLeadershipThatItDoesNotHave() {
        // The other follower learns of the new leader a little later.
        RaftCluster.patiently().untilAsserted(() -> {
            RatisClusterMember follower = cluster.follower();
            assertThatThrownBy(() ->
                            follower.transferLeadership(Optional.empty(), SOON).join())
                    .hasCauseInstanceOf(TransferException.class)
                    .hasMessageContaining("is not the leader")
                    .hasMessageContaining(cluster.leader().self().toString());
        });
    }

    @Test
    void answersPeersByTheNameInTheirCertificate() {
        RatisClusterMember caller = cluster.follower();
        MemberId called = cluster.leader().self();

        byte[] reply = caller.callSign(called, "vote".getBytes(StandardCharsets.UTF_8), SOON)
                .join();

        assertThat(new String(reply, StandardCharsets.UTF_8)).isEqualTo(caller.self() + " vote");
        assertThat(cluster.handlers.get(called).deadlines)
                .last()
                .satisfies(left -> assertThat(left).isPositive().isLessThanOrEqualTo(SOON));
    }

    @Test
    void endsACallAtItsDeadlineOnBothSides() {
        RatisClusterMember caller = cluster.follower();
        MemberId called = cluster.leader().self();
        EchoHandler handler = cluster.handlers.get(called);
        // Until there is a connection, calls fail at once as unavailable.
        RaftCluster.patiently()
                .untilAsserted(() ->
                        assertThat(caller.callSign(called, new byte[0], SOON)).succeedsWithin(SOON));
        handler.unanswered.clear();

        CompletableFuture<byte[]> call = caller.callStatus(called, new byte[1], Duration.ofMillis(150));

        assertThatThrownBy(call::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(PeerCallException.class)
                .hasMessageContaining("no answer in time");
        RaftCluster.patiently()
                .untilAsserted(
                        () -> assertThat(handler.unanswered).singleElement().matches(CompletableFuture::isCancelled));
    }

    @Test
    void cancelsACallOnTheOtherSide() {
        EchoHandler handler = cluster.handlers.get(cluster.leader().self());
        handler.unanswered.clear();
        CompletableFuture<byte[]> call =
                cluster.follower().callStatus(cluster.leader().self(), new byte[1], Duration.ofSeconds(30));
        RaftCluster.patiently().until(() -> handler.unanswered.size() == 1);

        call.cancel(false);

        RaftCluster.patiently().until(() -> handler.unanswered.get(0).isCancelled());
    }

    @Test
    void carriesTheLargestRequestOfAValidatorNode() {
        byte[] largest = new byte[1_056_218];

        byte[] reply = cluster.follower()
                .callSign(cluster.leader().self(), largest, SOON)
                .join();

        assertThat(reply).hasSizeGreaterThan(largest.length);
    }

    @Test
    void alwaysHasRecentContactWithItsLeader() {
        assertThat(cluster.members())
                .allSatisfy(member -> RaftCluster.patiently()
                        .untilAsserted(() ->
                                assertThat(member.sinceLeaderHeard()).isLessThan(MemberSettings.Timeouts.LAN.max())));
    }

    @Test
    void showsTheGroupAsTheLeaderSeesIt() {
        RatisClusterMember leader = cluster.leader();
        long index = cluster.commit(new Command.Noop()).index();

        GroupStatus status = leader.status();

        assertThat(status.commitIndex()).isGreaterThanOrEqualTo(index);
        assertThat(status.members())
                .extracting(GroupStatus.Member::id)
                .containsExactlyInAnyOrderElementsOf(cluster.ids());
        assertThat(status.members())
                .filteredOn(member -> !member.id().equals(leader.self()))
                .allSatisfy(member -> {
                    assertThat(member.role()).isEqualTo(RaftRole.FOLLOWER);
                    assertThat(member.matchIndex()).isPresent();
                    assertThat(member.lastHeard()).isPresent();
                });
    }
}
