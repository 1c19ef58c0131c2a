package io.raftkms.signer.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.AnswersReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AnswerLogTest {
    private final AnswerLog log = new AnswerLog();

    @Test
    void gapSpansMembersAndCountsOnceHoweverOftenItIsReported() {
        // Member a signs 5.0 s and 3.0 s before the first report. Member b signs 1.2 s before the second one, which
        // comes 2 s later.
        log.add(new AnswersReport(List.of(member("a", signed(1, 5000), signed(2, 3000)))), at(10_000));
        log.add(
                new AnswersReport(List.of(member("a", signed(1, 7000), signed(2, 5000)), member("b", signed(1, 1200)))),
                at(12_000));

        assertThat(log.signedSince(at(0))).isEqualTo(3);
        assertThat(log.longestGap(at(8_000), at(12_000))).isEqualTo(Duration.ofMillis(3800));
        assertThat(log.longestGap(at(6_000), at(9_000))).isEqualTo(Duration.ofMillis(2000));
    }

    @Test
    void memberThatStartedAgainCountsAnew() {
        log.add(new AnswersReport(List.of(member("first start", signed(1, 1000)))), at(2_000));
        log.add(new AnswersReport(List.of(member("second start", signed(1, 500)))), at(4_000));

        assertThat(log.signedSince(at(0))).isEqualTo(2);
    }

    @Test
    void unansweredRequestsEndNoGap() {
        AnswersReport.Answer silent = new AnswersReport.Answer(2, 2_000_000, 1_500_000, false);
        log.add(new AnswersReport(List.of(member("a", signed(1, 3000), silent, signed(3, 1000)))), at(10_000));

        assertThat(log.longestGap(at(0), at(10_000))).isEqualTo(Duration.ofMillis(2000));
        assertThat(log.since(at(0)))
                .filteredOn(one -> !one.signed())
                .singleElement()
                .satisfies(one -> assertThat(one.took()).isEqualTo(Duration.ofMillis(1500)));
    }

    @Test
    void electionIsTimedByTheSurvivorsHoweverLateTheyAreAsked() {
        log.add(new AnswersReport(List.of(heard("a", 8, 100), heard("b", 7, 90_000))), at(16_000));
        assertThat(log.leaderAfter("a", 7)).isEmpty();

        log.add(new AnswersReport(List.of(heard("b", 8, 15_700))), at(16_900));
        log.add(new AnswersReport(List.of(heard("b", 8, 16_700))), at(17_000));
        assertThat(log.leaderAfter("a", 7)).contains(at(300));
    }

    @Test
    void pauseIsTheSlowestAnswerOrTheUnusualPartOfAGap() {
        AnswersReport.Answer held = new AnswersReport.Answer(1, 0, 400_000, true);
        log.add(new AnswersReport(List.of(member("a", signed(1, 6000)), member("b", held))), at(6_000));

        assertThat(log.pauseMs(at(100), Duration.ofSeconds(6))).isEqualTo(400);
        assertThat(log.pauseMs(at(100), Duration.ofSeconds(1))).isEqualTo(5000);
        assertThat(log.pauseMs(at(6_000), Duration.ofSeconds(1))).isNull();
    }

    @Test
    void answersThatNobodyCollectedAreNoGap() {
        log.add(
                new AnswersReport(List.of(member("b", signed(1, 30_000), signed(700, 50), signed(701, 0)))),
                at(30_000));

        assertThat(log.longestGap(at(100), at(30_000))).isEqualTo(Duration.ofMillis(50));
        assertThat(log.pauseMs(at(100), Duration.ofMillis(50))).isNull();
    }

    @Test
    void signaturesThatARestartedLeaderForgotHideNoPause() {
        // Member b led from 2 s to 14 s, and has restarted since.
        AnswersReport.Member before = member("a", signed(1, 19_000), signed(2, 18_000), signed(3, 5_000));
        log.add(new AnswersReport(List.of(before, heard("a", 3, 6_000), member("c", signed(1, 0)))), at(20_000));

        Duration usual = log.usualGap(at(0), at(15_000));
        assertThat(usual).isEqualTo(Duration.ofSeconds(1));
        assertThat(log.pauseMs(at(15_100), usual)).isEqualTo(4000);
        assertThat(log.usualGap(at(0), at(20_000))).isEqualTo(usual);
    }

    @Test
    void restartOfAFollowerLeavesTheUsualGap() {
        AnswersReport.Member leader = member("a", signed(1, 6_000), signed(2, 0));
        log.add(new AnswersReport(List.of(leader, heard("a", 3, 9_000), heard("b", 3, 2_000))), at(10_000));

        assertThat(log.usualGap(at(0), at(10_000))).isEqualTo(Duration.ofSeconds(6));
    }

    private static AnswersReport.Member heard(String name, long term, long ageMillis) {
        return new AnswersReport.Member(name, name, List.of(), List.of(new AnswersReport.Term(term, ageMillis * 1000)));
    }

    private static AnswersReport.Member member(String start, AnswersReport.Answer... answers) {
        return new AnswersReport.Member("name", start, List.of(answers));
    }

    private static AnswersReport.Answer signed(long number, long ageMillis) {
        return new AnswersReport.Answer(number, ageMillis * 1000, 3_000, true);
    }

    private static long at(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
