package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new member tells an addition that did not take effect from a removal. */
@NullMarked
@Tag("long")
@SuppressWarnings("NullAway.Init")
class InterruptedAdditionTest extends OwnCluster {
    /** A leader that is cut off stays in office until the upper bound. */
    private static final Timeouts PATIENT = new Timeouts(Duration.ofMillis(200), Duration.ofSeconds(5));

    private static final Duration TWO_CHECKS = RemovalWatch.CHECK_INTERVAL.multipliedBy(2);

    private RatisClusterMember first;
    private RatisClusterMember second;
    private RatisClusterMember third;
    private RatisClusterMember joiner;
    private GroupChange addition;

    @BeforeEach
    void startThreeMembers() {
        cluster = new RaftCluster(directory, RatisTuning.PRODUCTION, 3);
        List<MemberId> ids = cluster.ids();
        for (MemberId id : ids) {
            cluster.start(id, RatisTuning.PRODUCTION, PATIENT);
            cluster.member(id).standForElection(false);
        }
        first = cluster.member(ids.get(0));
        second = cluster.member(ids.get(1));
        third = cluster.member(ids.get(2));
        ElectionTimer.elect(first, cluster.members());
        cluster.enrol();
        cluster.awaitEqualLedgers();
    }

    private void startJoiner(Timeouts timeouts) {
        MemberId id = cluster.joiner("d", false).id();
        cluster.start(id, RatisTuning.PRODUCTION, timeouts);
        joiner = cluster.member(id);
        addition = new GroupChange.Add(cluster.configured(id), answer -> Optional.empty());
        patiently().until(() -> joiner.raft().isPresent());
    }

    @Test
    void joinerWaitsAndIsAddedAgainAfterANewLeaderHasDiscardedItsAddition() {
        long discarded = addOnlyInTheLogsOfLeaderAndJoiner();
        ElectionTimer.elect(second, cluster.members());
        third.standForElection(true);
        second.transferLeadership(Optional.of(third.self()), RaftCluster.PATIENCE)
                .join();
        patiently().until(() -> third.group().settled() && third.group().index() > discarded);
        patiently().until(joiner::isLeaderless);

        assertJoinerKeepsRunning();

        cluster.change(addition);
        patiently().until(() -> joiner.leadership().role() == RaftRole.FOLLOWER);
        assertJoinerKeepsRunning();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void joinerVotesIfItsAdditionNeedsANewLeaderAndAnotherMemberIsDead(boolean restarts) {
        addOnlyInTheLogsOfLeaderAndJoiner();
        cluster.kill(third.self());
        if (restarts) {
            cluster.kill(joiner.self());
            cluster.start(joiner.self(), RatisTuning.PRODUCTION, Timeouts.LAN);
        }
        cluster.kill(first.self());
        cluster.start(first.self(), RatisTuning.PRODUCTION, Timeouts.LAN);

        patiently()
                .until(() -> second.group().settled() && second.group().voters().contains(joiner.self()));
        cluster.commit(new Command.Noop());
        assertJoinerKeepsRunning();
    }

    @Test
    void joinerWaitsAfterItsLogHasLostTheAddition() throws ReflectiveOperationException {
        long discarded = addOnlyInTheLogsOfLeaderAndJoiner();

        dropMembershipsFrom(discarded);

        assertThat(joiner.group().settled()).isTrue();
        assertJoinerKeepsRunning();
    }

    @Test
    void joinerExitsIfItsAdditionWasCompletedAndUndoneWithoutIt() {
        addOnlyInTheLogsOfLeaderAndJoiner();
        Cables.unplug(joiner);
        Cables.plug(first);
        ElectionTimer.elect(first, cluster.members());
        patiently().until(() -> first.group().settled());
        patiently().until(() -> first.tls.trust().isOutdatedBy(first.group()), outdated -> !outdated);
        cluster.change(new GroupChange.Remove(joiner.self()));
        assertThat(joiner.group().changing()).isTrue();

        Cables.plug(joiner);

        List<MessageCode> faults =
                Objects.requireNonNull(cluster.faults.get(joiner.self())).faults();
        patiently().until(() -> !faults.isEmpty());
        assertThat(faults).containsOnly(MessageCode.MEMBER_REMOVED);
        cluster.closeEnded(joiner.self());
    }

    @Test
    void newMemberKeepsRunningWhileRatisHasDroppedItsMembership() throws ReflectiveOperationException {
        // Ratis would shut down if its election timer expired during the test.
        startJoiner(new Timeouts(Duration.ofSeconds(4), Duration.ofSeconds(5)));
        long before = first.group().index();
        long added = cluster.change(addition).index();
        patiently().until(() -> joiner.group().index() == added);
        assertJoinerKeepsRunning();

        dropMembershipsFrom(before + 1);

        assertThat(joiner.group().ids()).doesNotContain(joiner.self());
        assertJoinerKeepsRunning();
        cluster.commit(new Command.Noop());
        patiently().until(() -> joiner.group().ids().contains(joiner.self()));
    }

    /** Returns the index of the entry. Afterward the leader is cut off. */
    private long addOnlyInTheLogsOfLeaderAndJoiner() {
        startJoiner(Timeouts.LAN);
        first.clients.connectJoiner(cluster.configured(joiner.self()));
        patiently()
                .ignoreExceptions()
                .untilAsserted(() ->
                        first.callStatus(joiner.self(), new byte[0], TWO_CHECKS).join());
        first.standForElection(false);
        Cables.unplug(second);
        Cables.unplug(third);
        CompletableFuture<GroupConfiguration> unused = first.changeGroup(addition, first.group(), TWO_CHECKS);
        patiently().until(() -> joiner.group().changing());
        Cables.unplug(first);
        assertJoinerKeepsRunning();
        Cables.plug(second);
        Cables.plug(third);
        return joiner.group().index();
    }

    /** Ratis does this when it truncates the log, and when a leader sends entries again. */
    private void dropMembershipsFrom(long index) throws ReflectiveOperationException {
        RaftServer.Division division = joiner.running().division;
        Method getState = division.getClass().getDeclaredMethod("getState");
        getState.setAccessible(true);
        Object state = getState.invoke(division);
        Method truncate = state.getClass().getDeclaredMethod("truncate", long.class);
        truncate.setAccessible(true);
        truncate.invoke(state, index);
    }

    private void assertJoinerKeepsRunning() {
        patiently().during(TWO_CHECKS).untilAsserted(cluster::assertNoFaults);
    }
}
