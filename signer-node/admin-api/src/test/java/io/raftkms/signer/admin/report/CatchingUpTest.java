package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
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
