package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class MembershipTest extends OwnCluster {
    private final AtomicInteger height = new AtomicInteger();

    @Test
    void growsFromThreeToFiveAndShrinksBackWhileSigning() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        try (Load load = new Load()) {
            MemberId d = join("d", false);
            MemberId e = join("e", false);
            assertThat(cluster.leader().group().voters()).hasSize(5);
            cluster.leader()
                    .transferLeadership(Optional.of(d), RaftCluster.PATIENCE)
                    .join();
            for (MemberId leaving : cluster.ids().subList(1, 3)) {
                remove(leaving);
            }
            assertThat(cluster.leader().group().voters())
                    .containsExactlyInAnyOrder(cluster.ids().get(0), d, e);
            load.goesOn();
        }
        cluster.awaitEqualLedgers();
    }

    @Test
    void everyMemberAnnouncesACommittedMembership() {
        cluster = RaftCluster.running(directory, 3);
        List<MemberId> first = cluster.ids();
        Set<MemberId> announced = ConcurrentHashMap.newKeySet();
        for (RatisClusterMember member : cluster.members()) {
            member.onMembership(() -> {
                if (member.group().settled() && member.group().named("d").isPresent()) {
                    announced.add(member.self());
                }
            });
        }

        join("d", false);

        RaftCluster.patiently().untilAsserted(() -> assertThat(announced).containsAll(first));
    }

    @Test
    void replacesAMemberWhileSigning() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        try (Load load = new Load()) {
            MemberId old = cluster.follower().self();
            MemberId fresh = join("d", false);
            remove(old);
            assertThat(cluster.leader().group().voters())
                    .contains(fresh)
                    .doesNotContain(old)
                    .hasSize(3);
            load.goesOn();
        }
        cluster.awaitEqualLedgers();
    }

    @Test
    void aListenerCatchesUpButNeitherVotesNorForwardsRequests() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        votes(30);

        MemberId listener = join("audit", true);
        votes(5);

        cluster.awaitEqualLedgers();
        GroupConfiguration group = cluster.leader().group();
        assertThat(group.listeners()).containsExactly(listener);
        assertThat(group.voters()).hasSize(3);
        MemberId leader = cluster.leader().self();
        byte[] request = "sign".getBytes(StandardCharsets.UTF_8);
        awaitGroup(listener);
        assertThat(catchThrowable(() -> cluster.member(listener)
                        .callSign(leader, request, Duration.ofSeconds(2))
                        .join()))
                .hasRootCauseInstanceOf(org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException.class)
                .hasMessageContaining("is not a voter");
        cluster.member(listener)
                .callStatus(leader, new byte[0], Duration.ofSeconds(2))
                .join();
        assertThat(catchThrowable(() -> cluster.leader()
                        .transferLeadership(Optional.of(listener), Duration.ofSeconds(1))
                        .join()))
                .hasMessageContaining("not a voter");
        assertThat(cluster.leader().group().voters()).anyMatch(MembershipTest::hasTimer);
        assertThat(hasTimer(listener)).as("decision 0020").isFalse();
    }

    /** True if Ratis runs an election timer thread for the member. */
    private static boolean hasTimer(MemberId member) {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .anyMatch(name -> name.startsWith(member + "@") && name.endsWith("-FollowerState"));
    }

    @Test
    void aListenerCanRestartAndBeRemoved() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        MemberId listener = join("audit", true);
        awaitGroup(listener);
        cluster.stop(listener);
        votes(3);

        cluster.start(listener);

        // Raft starts only after the others have answered its hello.
        awaitListening(listener);
        cluster.awaitEqualLedgers();
        remove(listener);
        votes(1);
    }

    /** Its log may or may not already say that it is a listener. In both cases it must become one. */
    @Test
    void aListenerThatStopsRightAfterItWasAddedWorksAfterAtMostTwoStarts() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        MemberId listener = join("audit", true);
        cluster.stop(listener);
        votes(3);

        cluster.start(listener);

        List<MessageCode> ended = cluster.faults.get(listener).faults();
        RaftCluster.patiently().until(() -> listens(listener) || !ended.isEmpty());
        if (!ended.isEmpty()) {
            assertThat(ended).containsExactly(MessageCode.RAFT_START_FAILED);
            cluster.closeEnded(listener);
            cluster.start(listener);
        }
        awaitListening(listener);
        cluster.awaitEqualLedgers();
    }

    @Test
    void newMembersCatchUpBySnapshot() {
        cluster = RaftCluster.running(directory, HASTY, 3);
        cluster.enrol();
        votes(80);

        MemberId listener = join("audit", true);
        MemberId voter = join("d", false);
        votes(5);

        cluster.awaitEqualLedgers();
        assertThat(cluster.member(listener).caughtUp()).isTrue();
        assertThat(cluster.member(voter).caughtUp()).isTrue();
        assertThat(cluster.reserve(Ask.prevote(80, 0, 'A'))).isInstanceOf(Decision.Reuse.class);
    }

    @Test
    void aChangeBasedOnAnOldMembershipIsAConflict() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        GroupConfiguration before = cluster.leader().group();
        join("d", false);
        MemberSettings.Member late = cluster.joiner("e", false);

        assertThat(reason(new GroupChange.Add(late, answer -> Optional.empty()), before))
                .isEqualTo(GroupChangeFailure.CONFLICT);
    }

    @Test
    void aSecondChangeAtTheSameTimeIsAConflict() {
        cluster = RaftCluster.running(directory, 3);
        RatisClusterMember leader = cluster.leader();
        GroupConfiguration group = leader.group();
        MemberSettings.Member one = cluster.joiner("d", false);
        cluster.start(one.id());

        CompletableFuture<GroupConfiguration> first =
                leader.changeGroup(new GroupChange.Add(one, answer -> Optional.empty()), group, RaftCluster.PATIENCE);
        assertThat(reason(new GroupChange.Remove(cluster.follower().self()), group))
                .isEqualTo(GroupChangeFailure.CONFLICT);
        first.join();
    }

    @Test
    void whatWouldLoseTheQuorumIsRefused() {
        cluster = RaftCluster.running(directory, 5);
        cluster.enrol();
        MemberId leader = cluster.leader().self();
        List<MemberId> others =
                cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
        cluster.stop(others.get(0));
        cluster.stop(others.get(1));
        // If the leader had just heard from one of them, it would begin the change but could not complete it.
        awaitSilence(others.get(0));
        awaitSilence(others.get(1));
        RaftCluster.patiently()
                .until(() -> reason(
                                new GroupChange.Remove(others.get(2)),
                                cluster.leader().group())
                        == GroupChangeFailure.QUORUM);

        assertThat(reason(new GroupChange.Remove(leader), cluster.leader().group()))
                .isEqualTo(GroupChangeFailure.LEADS);
        cluster.change(new GroupChange.Remove(others.get(0)));
        cluster.change(new GroupChange.Remove(others.get(1)));
        assertThat(cluster.leader().group().voters()).containsExactlyInAnyOrder(leader, others.get(2), others.get(3));
    }

    @Test
    void refusesToAddAMemberThatDoesNotRun() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        MemberSettings.Member absent = cluster.joiner("d", false);

        assertThat(reason(
                        new GroupChange.Add(absent, answer -> Optional.empty()),
                        cluster.leader().group()))
                .isEqualTo(GroupChangeFailure.NO_ANSWER);
        votes(1);
    }

    @Test
    void aNewMemberTakesTheAddressOfASilentOneButNotItsRaftVote() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        List<MemberId> first = cluster.ids();
        MemberId old = cluster.follower().self();
        List<MemberId> staying = first.stream().filter(id -> !id.equals(old)).toList();
        MemberSettings.Member joiner = cluster.joinerAt("d", old);
        assertThat(reason(
                        new GroupChange.Add(joiner, answer -> Optional.empty()),
                        cluster.leader().group()))
                .isIn(GroupChangeFailure.NO_SUCH_CHANGE, GroupChangeFailure.NO_ANSWER);
        cluster.stop(old);
        awaitSilence(old);
        cluster.start(joiner.id(), List.of(staying.get(0), staying.get(1), joiner.id()));

        cluster.change(new GroupChange.Add(joiner, answer -> Optional.empty()));
        long added = cluster.leader().group().index();
        votes(5);

        assertThat(cluster.leader().status().members())
                .filteredOn(one -> one.id().equals(old))
                .singleElement()
                .satisfies(one -> assertThat(one.matchIndex().orElse(-1L)).isLessThan(added));
        cluster.change(new GroupChange.Remove(old));
        votes(1);

        // The old disk comes back in place of the new one.
        cluster.stop(joiner.id());
        cluster.start(old, first);
        awaitRemoved(old);
        votes(1);
    }

    /** Waits until the leader considers the member down. */
    private void awaitSilence(MemberId away) {
        RaftCluster.patiently()
                .until(() -> cluster.leader().status().members().stream()
                        .anyMatch(one -> one.id().equals(away)
                                && one.lastHeard().orElse(Duration.ZERO).toMillis() > 700));
    }

    @Test
    void removedMemberThatWasAwayLearnsItFromTheOthers() {
        cluster = RaftCluster.running(directory, 4);
        cluster.enrol();
        MemberId away = cluster.follower().self();
        cluster.stop(away);
        awaitSilence(away);
        cluster.change(new GroupChange.Remove(away));

        cluster.start(away);

        awaitRemoved(away);
        votes(1);
    }

    /**
     * @param configured whether its configuration contains the new member; otherwise the others have to name it
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatMissedAReplacementFollowsTheNewMember(boolean configured) {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        List<MemberId> first = cluster.ids();
        MemberId stays = cluster.leader().self();
        List<MemberId> others =
                cluster.ids().stream().filter(id -> !id.equals(stays)).toList();
        MemberId d = join("d", false);
        MemberId away = others.get(0);
        cluster.stop(away);
        remove(others.get(1));
        if (!cluster.leader().self().equals(d)) {
            cluster.leader()
                    .transferLeadership(Optional.of(d), RaftCluster.PATIENCE)
                    .join();
        }

        // Its log does not contain d.
        if (configured) {
            cluster.start(away);
        } else {
            cluster.start(away, first);
            cluster.member(away).acceptMessagesFrom(Set.of(d));
        }

        RaftCluster.patiently()
                .until(() -> cluster.member(away).leadership().leader().equals(Optional.of(d)));
        votes(1);
        cluster.awaitEqualLedgers();
    }

    /**
     * Of the members that it knows, one was replaced and the other one fails before it is back. It and the new member
     * are a majority.
     */
    @Test
    void aMemberThatMissedAReplacementElectsTheNewMember() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        List<MemberId> first = cluster.ids();
        MemberId away = cluster.follower().self();
        cluster.stop(away);
        MemberId stays = cluster.leader().self();
        MemberId d = join("d", false);
        remove(first.stream()
                .filter(id -> !id.equals(stays) && !id.equals(away))
                .findFirst()
                .orElseThrow());
        votes(1);
        cluster.kill(stays);

        cluster.start(away, first);

        RaftCluster.patiently()
                .until(() -> cluster.member(away).leadership().leader().equals(Optional.of(d)));
        votes(1);
        cluster.awaitEqualLedgers();
        assertThat(cluster.member(away).group().voters()).containsExactlyInAnyOrder(stays, away, d);
    }

    /** All members that it knows were replaced one after the other. */
    @Test
    void aMemberThatKnowsNobodyAnyMoreIsFoundByTheOthers() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        List<MemberId> first = cluster.ids();
        MemberId away = cluster.follower().self();
        cluster.stop(away);
        MemberId d = join("d", false);
        MemberId e = join("e", false);
        first.stream().filter(id -> !id.equals(away)).forEach(this::remove);

        cluster.start(away, first);

        votes(1);
        cluster.awaitEqualLedgers();
        assertThat(cluster.member(away).group().voters()).containsExactlyInAnyOrder(away, d, e);
    }

    private MemberId join(String name, boolean listener) {
        MemberSettings.Member joiner = cluster.joiner(name, listener);
        cluster.start(joiner.id());
        GroupConfiguration group = cluster.change(new GroupChange.Add(joiner, answer -> Optional.empty()));
        assertThat(group.find(joiner.id())).contains(joiner);
        assertThat(group.settled()).isTrue();
        return joiner.id();
    }

    /**
     * Waits until a member has the newest membership in its log, because it takes its role from there when it starts.
     */
    private void awaitGroup(MemberId member) {
        long index = cluster.leader().group().index();
        RaftCluster.patiently().until(() -> cluster.member(member).group().index() == index);
    }

    private boolean listens(MemberId listener) {
        return cluster.member(listener).leadership().role() == RaftRole.LISTENER;
    }

    private void awaitListening(MemberId listener) {
        RaftCluster.patiently().until(() -> listens(listener));
    }

    private void remove(MemberId leaving) {
        if (cluster.leader().self().equals(leaving)) {
            cluster.leader()
                    .transferLeadership(Optional.empty(), RaftCluster.PATIENCE)
                    .join();
        }
        cluster.change(new GroupChange.Remove(leaving));
        awaitRemoved(leaving);
    }

    /** Waits until a removed member has ended itself with the right message. */
    private void awaitRemoved(MemberId gone) {
        RaftCluster.patiently().until(() -> !cluster.faults.get(gone).faults().isEmpty());
        assertThat(cluster.faults.get(gone).faults().get(0)).isEqualTo(MessageCode.MEMBER_REMOVED);
        assertThat(cluster.faults.get(gone).details().get(0)).startsWith("The cluster has removed ");
        cluster.closeEnded(gone);
    }

    private GroupChangeFailure reason(GroupChange change, GroupConfiguration from) {
        return refused(change, from).reason();
    }

    private void votes(int number) {
        for (int i = 0; i < number; i++) {
            assertThat(cluster.reserve(Ask.prevote(height.incrementAndGet(), 0, 'A')))
                    .isInstanceOf(Decision.Reserve.class);
        }
    }

    /** Reserves one height after another until it is closed. */
    private final class Load implements AutoCloseable {
        private final AtomicBoolean ends = new AtomicBoolean();
        private final AtomicInteger done = new AtomicInteger();
        private final CompletableFuture<Void> run = CompletableFuture.runAsync(() -> {
            while (!ends.get()) {
                Decision decision = cluster.reserve(Ask.prevote(height.incrementAndGet(), 0, 'A'));
                assertThat(decision).isNotInstanceOf(Decision.Refuse.class);
                done.incrementAndGet();
            }
        });

        void goesOn() {
            int before = done.get();
            RaftCluster.patiently().until(() -> done.get() > before + 3);
        }

        @Override
        public void close() {
            ends.set(true);
            run.join();
        }
    }
}
