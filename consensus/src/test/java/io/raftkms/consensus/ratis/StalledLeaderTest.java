package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ratis.StalledLeader.Progress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StalledLeaderTest {
    private static final Progress FSYNC_HANGS = new Progress(11, 10, 10, 10, false);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final AtomicInteger changes = new AtomicInteger();
    private Progress progress = new Progress(10, 10, 10, 10, false);
    private long nanos = 7;
    private final StalledLeader stall = new StalledLeader(() -> progress, changes::incrementAndGet, () -> nanos);

    @Test
    void givesUpWhenTheOthersHaveHadAnEntryForTheLimit() {
        lasts(progress, LONG);
        lasts(FSYNC_HANGS, StalledLeader.LIMIT);
        assertThat(stall.isStalled()).isFalse();

        lasts(FSYNC_HANGS, StalledLeader.CHECK_INTERVAL);

        assertThat(stall.isStalled()).isTrue();
        assertThat(stall.waited()).isEqualTo(StalledLeader.LIMIT);
        assertThat(changes).hasValue(1);
    }

    @Test
    void givesUpWhenAWriteHangsWhileAnEntryIsApplied() {
        lasts(new Progress(11, 11, 11, 10, false), LONG);

        assertThat(stall.isStalled()).isTrue();
    }

    @Test
    void leadsOnIfNoMajorityOfOthersIsQuicker() {
        lasts(new Progress(10, 10, 10, 10, false), LONG);
        lasts(new Progress(-1, 11, 11, 10, false), LONG);

        assertThat(changes).hasValue(0);
    }

    /** Entry 11 is of an earlier term, so it is committed only together with entry 12. */
    @Test
    void stallsWhileTheFirstEntryOfItsTermIsNotFsynced() {
        lasts(new Progress(12, 11, 10, 10, true), LONG);

        assertThat(changes).hasValue(1);
    }

    @Test
    void leadsOnWhileItsDiskIsNotWhatTheEntryWaitsFor() {
        lasts(new Progress(11, 11, 10, 10, false), LONG);

        assertThat(changes).hasValue(0);
    }

    @Test
    void leadsOnWhileItIsBehindButAppliesEntries() {
        for (long applied = 10; applied < 100; applied++) {
            lasts(new Progress(1000, applied, applied, applied, false), StalledLeader.LIMIT.dividedBy(2));
        }

        assertThat(changes).hasValue(0);
    }

    @Test
    void aProcessThatStoodStillDoesNotBlameItsDisk() {
        lasts(FSYNC_HANGS, StalledLeader.CHECK_INTERVAL.multipliedBy(2));
        nanos += LONG.toNanos();
        stall.run();

        assertThat(stall.isStalled()).isFalse();
    }

    @Test
    void staysStalledAsAFollowerUntilItsDiskIsBackEvenIfNobodyLeads() {
        lasts(FSYNC_HANGS, LONG);
        lasts(new Progress(-1, 10, 10, 10, false), LONG);
        assertThat(stall.isStalled()).isTrue();

        lasts(new Progress(-1, 11, 10, 10, false), StalledLeader.CHECK_INTERVAL);

        assertThat(stall.isStalled()).isFalse();
        assertThat(stall.waited()).isZero();
        assertThat(changes).hasValue(2);
    }

    private void lasts(Progress now, Duration time) {
        progress = now;
        for (long checks = time.dividedBy(StalledLeader.CHECK_INTERVAL); checks > 0; checks--) {
            nanos += StalledLeader.CHECK_INTERVAL.toNanos();
            stall.run();
        }
    }
}
