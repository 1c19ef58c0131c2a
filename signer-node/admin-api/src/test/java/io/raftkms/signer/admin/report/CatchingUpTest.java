package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CatchingUpTest {
    private final ReportSketch cluster = new ReportSketch();

    @Test
    void restartedMemberDoesNotTakeItsOldLedgerForThePresentOne() {
        cluster.reachHere = openFor(2_000);
        cluster.appliedHere = 3;
        assertCatchesUp();

        cluster.appliedHere = 57;
        assertThat(cluster.report().overview().catchingUp()).isFalse();
    }

    @Test
    void memberThatStaysBehindIsJudgedAsUsual() {
        cluster.reachHere = openFor(600_000);
        cluster.appliedHere = 3;

        assertThat(cluster.report().overview().catchingUp()).isFalse();
    }

    @Test
    void thawedMemberBlamesNoOtherMemberForItsOwnSilence() {
        cluster.thawed = true;
        assertThat(cluster.report().overview().catchingUp()).isFalse();

        cluster.silent.add("b");
        assertCatchesUp();

        cluster.thawed = false;
        assertThat(cluster.steps()).contains("START_MEMBER");
    }

    @Test
    void chainIsNotPreparedOnAMemberWhoseReplayTakesLong() {
        cluster.reachHere = openFor(600_000);
        cluster.appliedHere = 3;

        assertThat(cluster.line().chainState()).isNotEqualTo(ChainState.PREPARED);
        assertThat(cluster.report().overview().headline()).doesNotContain("prepared");
        assertThat(cluster.steps()).isEmpty();

        cluster.appliedHere = 56;
        assertThat(cluster.line().chainState()).isEqualTo(ChainState.PREPARED);
    }

    @Test
    void ownCommitIndexShowsTheLagWhileTheOthersAreSilent() {
        cluster.reachHere = openFor(2_000);
        cluster.silent.addAll(List.of("b", "c"));
        cluster.committed = 90;

        assertCatchesUp();
        assertThat(cluster.line().chainState()).isNotEqualTo(ChainState.PREPARED);
    }

    @Test
    void chainThatSignsElsewhereIsNotPreparedOnARestartedMember() {
        cluster.reachHere = openFor(2_000);
        cluster.relays.put("r", ReportSketch.link("tcp://10.0.0.5:26658", "9/0/precommit", 100L, null));

        assertCatchesUp();
    }

    @Test
    void restartedLeaderKnowsNoChainAsPreparedUntilItIsReady() {
        cluster.reachHere = openFor(2_000);
        cluster.health = ClusterHealth.of(Optional.of(ChainState.NO_LEADER.seen("the leader is not ready", "wait")));

        assertCatchesUp();
    }

    private void assertCatchesUp() {
        Overview overview = cluster.report().overview();
        assertThat(overview.catchingUp()).isTrue();
        assertThat(overview.verdict()).isEqualTo("DEGRADED");
        assertThat(overview.problems()).map(ProblemReport::code).containsExactly("member_starting");
        assertThat(overview.problems().get(0).remedies()).isEmpty();
    }

    private static ReachFacts openFor(long millis) {
        return new ReachFacts(millis, millis, Map.of(), List.of(), List.of());
    }
}
