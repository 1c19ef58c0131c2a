package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.ratis.ElectionBackoff.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
    private final List<Long> bounds = new ArrayList<>();
    private long nanos;
    private boolean starved;
    private ElectionBackoff backoff = with(Timeouts.LAN);

    private ElectionBackoff with(Timeouts timeouts) {
        return new ElectionBackoff(timeouts, max -> bounds.add(max.toMillis()), () -> starved, () -> nanos);
    }

    private void leads(long term, int seconds) {
        for (int second = 0; second < seconds; second++) {
            nanos += Duration.ofSeconds(1).toNanos();
            backoff.observe(new Progress(term, term, Duration.ZERO, false, ElectionRole.OTHER));
        }
    }

    private void electionsUpTo(long last) {
        leads(1, 1);
        for (long term = 2; term <= last; term++) {
            backoff.observe(new Progress(term, 1, Duration.ofSeconds(1), false, ElectionRole.OTHER));
        }
    }

    @Test
    void keepsTheTimeoutAfterOneSplitVote() {
        electionsUpTo(3);
        leads(3, 60);

        assertThat(bounds).isEmpty();
    }

    @Test
    void keepsTheTimeoutThroughQuickTransfers() {
        for (long term = 1; term < 20; term++) {
            backoff.observe(new Progress(term, term - 1, Duration.ZERO, false, ElectionRole.OTHER));
        }

        assertThat(bounds).isEmpty();
    }

    @Test
    void keepsTheTimeoutOfAMemberThatMissedManyTerms() {
        leads(1, 1);
        backoff.observe(new Progress(50, 1, Duration.ZERO, false, ElectionRole.OTHER));

        assertThat(bounds).isEmpty();
    }

    @Test
    void doublesTheTimeoutUpToALimitWhileElectionsFail() {
        electionsUpTo(20);

        assertThat(bounds).containsExactly(600L, 1200L, 2400L, 4800L, 5000L);
    }

    @Test
    void returnsToTheConfiguredTimeoutUnderAStableLeader() {
        electionsUpTo(5);
        leads(5, 9);
        assertThat(bounds).containsExactly(600L, 1200L);

        leads(5, 60);

        assertThat(bounds).containsExactly(600L, 1200L, 600L, 300L);
    }

    @Test
    void waitsLongerOnlyUntilTheFirstCommit() {
        backoff.observe(new Progress(7, 3, Duration.ZERO, true, ElectionRole.OTHER));
        leads(8, 1);

        assertThat(bounds).containsExactly(1500L, 300L);
    }

    @Test
    void waitsLongerOnlyWhileNoLeaderIsHeardForLong() {
        leads(1, 1);
        backoff.observe(new Progress(1, 1, Duration.ofHours(1), false, ElectionRole.OTHER));
        leads(1, 1);

        assertThat(bounds).containsExactly(1500L, 300L);
    }

    @Test
    void waitsLongerOnlyWhileTheProcessIsStarved() {
        starved = true;
        leads(1, 60);
        starved = false;
        leads(1, 1);

        assertThat(bounds).containsExactly(750L, 300L);
    }

    @Test
    void neverShortensALongConfiguredTimeout() {
        backoff = with(new Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(20)));

        electionsUpTo(20);

        assertThat(bounds).isEmpty();
    }

    @Test
    void leaderWaitsLongerForItsMajorityOnlyWhileItIsNew() {
        backoff.observe(new Progress(2, 1, Duration.ZERO, false, ElectionRole.LEADER_WITHOUT_A_MEMBER));
        nanos += FailoverBudget.WARM.toNanos();
        backoff.observe(new Progress(2, 2, Duration.ZERO, false, ElectionRole.LEADER_WITHOUT_A_MEMBER));

        assertThat(bounds).containsExactly(1000L, 300L);
    }

    @Test
    void leaderWithAllMembersWaitsLongerOnlyForItsFirstCommit() {
        backoff.observe(new Progress(2, 1, Duration.ZERO, false, ElectionRole.LEADER));
        backoff.observe(new Progress(2, 2, Duration.ZERO, false, ElectionRole.LEADER));

        assertThat(bounds).containsExactly(1000L, 300L);
    }

    @Test
    void newLeaderThatStepsDownHasTheConfiguredTimeoutAgain() {
        backoff.observe(new Progress(2, 2, Duration.ZERO, false, ElectionRole.LEADER_WITHOUT_A_MEMBER));
        backoff.observe(new Progress(2, 2, Duration.ZERO, false, ElectionRole.OTHER));

        assertThat(bounds).containsExactly(1000L, 300L);
    }
}
