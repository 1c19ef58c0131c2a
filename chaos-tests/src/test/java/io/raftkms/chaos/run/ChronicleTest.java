package io.raftkms.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import io.raftkms.chaos.judge.Durability;
import io.raftkms.chaos.run.Run.Distance;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.run.Soak.SoakPlan;
import io.raftkms.chaos.run.SoakResult.FaultEffect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChronicleTest {
    private static final SoakPlan PLAN = new SoakPlan(
            new Plan(7, new Schedule(List.of()), 1, 1, Distance.LAN, 10, 0, "again"),
            1,
            Duration.ofMinutes(1),
            "c",
            "now",
            "here");

    private final Seen honest = new Seen("honest");
    private final Seen hostile = new Seen("hostile");
    private final Chronicle chronicle =
            new Chronicle(0, seen -> seen.validator().equals("honest"));

    @Test
    void countsPerSecondWhatHonestNodesGotAndAllThatWasReleased() {
        chronicle.see(honest.signed(1, "aa", 0, 100));
        chronicle.see(honest.signed(2, "bb", 2000, 2100));
        chronicle.see(hostile.signed(1, "aa", 2000, 2150));
        chronicle.see(hostile.refused(2, "cc", 2200, 2300));
        chronicle.closeChapter(List.of(), false);

        SoakResult result = result();
        assertThat(result.signed()).containsExactly(1, 0, 1);
        assertThat(result.signatures()).isEqualTo(3);
        assertThat(result.conflicts()).isEqualTo(1);
    }

    @Test
    void keepsNoWaitAndNoTimesOfAFaultFromWhenAllWereKilled() {
        chronicle.checked(3_000_000_000L, 5_000_000_000L);
        chronicle.see(honest.asked(1, "aa", 2900));
        chronicle.see(honest.signed(1, "aa", 3500, 5100));
        chronicle.see(honest.asked(2, "bb", 6000));
        chronicle.see(honest.signed(2, "bb", 6000, 7000));
        chronicle.closeChapter(List.of(event(Fault.CUT, 2500, 3100), event(Fault.KILL, 2500, 2950)), false);

        assertThat(result().waits())
                .singleElement()
                .satisfies(wait -> assertThat(wait.fromMillis()).isEqualTo(6000));
        assertThat(result().faults())
                .containsExactly(
                        new FaultEffect("cut", "a", 2500, 3100, 0, 0, 0, false, true),
                        new FaultEffect("kill", "a", 2500, 2950, 0, 0, 0, false, true));
    }

    @Test
    void countsWhatHonestNodesWereRefused() {
        chronicle.see(hostile.signed(1, "aa", 0, 10));
        chronicle.see(honest.refused(1, "bb", 20, 30));
        chronicle.see(hostile.refused(1, "cc", 20, 30));
        chronicle.closeChapter(List.of(), false);

        assertThat(result().conflicts()).isEqualTo(2);
        assertThat(result().honestRefused()).isEqualTo(1);
    }

    @Test
    void keepsOfAChapterItsFaultsAndLongWaitsOnly() {
        chronicle.see(honest.asked(1, "aa", 1000));
        chronicle.see(honest.signed(1, "aa", 1000, 1010));
        chronicle.see(honest.asked(2, "bb", 2000));
        chronicle.see(honest.signed(2, "bb", 2000, 2700));
        chronicle.closeChapter(
                List.of(event(Fault.KILL, 2100, 2600), event(Fault.CUT, 2500, 2550), event(Fault.RESET, 9000, 9001)),
                true);
        chronicle.closeChapter(List.of(), false);

        SoakResult result = result();
        assertThat(result.waits()).containsExactly(new SoakResult.Pause("honest", 2000, 2700, false));
        assertThat(result.faults())
                .containsExactly(
                        new FaultEffect("kill", "a", 2100, 2600, 700, 100, 0, true, false),
                        new FaultEffect("cut", "a", 2500, 2550, 700, 150, 0, true, false),
                        new FaultEffect("reset", "a", 9000, 9001, 0, 0, 0, true, false));
    }

    @Test
    void aSlowRecoveryIsShownAndIsNoViolation() {
        chronicle.recovered("a storm", Duration.ofSeconds(2));
        chronicle.recovered("KILL of ALL", Duration.ofSeconds(95));

        assertThat(chronicle.goesOn()).isTrue();
        assertThat(result().slow()).containsExactly("95 s after KILL of ALL");
        assertThat(result().passed()).isTrue();
    }

    @Test
    void aRunThatBrokeOffHasNotPassedAndBreaksNoPromise() {
        chronicle.brokeOff("not all members were ready within 600 s");

        assertThat(chronicle.goesOn()).isFalse();
        assertThat(result().violations()).isEmpty();
        assertThat(result().passed()).isFalse();
    }

    @Test
    void longestWaitIncludesFaultsThatLeaveAMajority() {
        chronicle.see(honest.signed(1, "aa", 1000, 4000));
        chronicle.closeChapter(
                List.of(
                        event(Fault.KILL, 1000, 2000),
                        event(Fault.CUT, 1500, 3000),
                        new PastFault(Fault.SLOW, "b c", 0, 9_000_000_000L)),
                false);

        assertThat(result().longestWaitMillis()).isEqualTo(3000);
    }

    @Test
    void longestWaitLeavesOutTheTimeWithoutAMajorityOrWithoutNodes() {
        chronicle.see(honest.signed(1, "aa", 1000, 9000));
        chronicle.outages.down("b", 1_500_000_000L, 8_200_000_000L);
        chronicle.see(honest.signed(2, "bb", 20_000, 30_000));
        chronicle.see(honest.signed(3, "cc", 40_000, 50_000));
        chronicle.checked(40_000_000_000L, 50_000_000_000L);
        chronicle.closeChapter(List.of(event(Fault.CUT, 1000, 10_000), event(Fault.NODES_HANG, 20_000, 29_900)), false);

        assertThat(result().longestWaitMillis()).isEqualTo(800);
    }

    @Test
    void failsIfASignatureWasReleasedEarly() {
        Durability.Breach early = new Durability.Breach(Durability.Kind.RELEASED_EARLY, 0, "early");

        chronicle.judged(new Durability(9, 30, List.of(early), List.of()));

        assertThat(result().signaturesChecked()).isEqualTo(9);
        assertThat(result().releasedEarly()).isOne();
        assertThat(result().passed()).isFalse();
    }

    private SoakResult result() {
        return chronicle.result(PLAN, TimeUnit.SECONDS.toNanos(60));
    }

    private static PastFault event(Fault fault, long fromMillis, long toMillis) {
        return new PastFault(
                fault, "a", TimeUnit.MILLISECONDS.toNanos(fromMillis), TimeUnit.MILLISECONDS.toNanos(toMillis));
    }
}
