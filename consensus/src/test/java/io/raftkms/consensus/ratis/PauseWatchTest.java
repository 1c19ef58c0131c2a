package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings.Timeouts;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class PauseWatchTest {
    private long nanos;
    private OptionalLong led = OptionalLong.of(1);
    private boolean handsOver;
    private final PauseWatch watch = new PauseWatch(Timeouts.LAN.budget(), () -> led, () -> handsOver, () -> nanos);

    @Test
    void reportsAPauseOnceWhenLeadershipEndsSoonAfterIt() {
        run(1);
        assertThat(checkLate(400)).isEmpty();
        run(3);
        led = OptionalLong.empty();

        assertThat(checkLate(0)).contains(Duration.ofMillis(400));
        assertThat(checkLate(0)).isEmpty();
    }

    @Test
    void reportsAPauseWhoseEndItSeesOnlyAsAFollower() {
        run(1);
        led = OptionalLong.empty();

        assertThat(checkLate(9000)).contains(Duration.ofSeconds(9));
    }

    @Test
    void blamesNeitherAnOldPauseNorAShortOne() {
        run(1);
        checkLate(400);
        run(40);
        led = OptionalLong.empty();

        assertThat(checkLate(50)).isEmpty();
    }

    @Test
    void blamesNoPauseForAHandoverOrAnElectionWon() {
        run(1);
        handsOver = true;
        checkLate(400);
        handsOver = false;
        led = OptionalLong.empty();
        assertThat(checkLate(0)).isEmpty();

        led = OptionalLong.of(3);
        assertThat(checkLate(400)).isEmpty();
    }

    @Test
    void isStarvedOnlyWhilePausesAreFrequent() {
        checkLate(5000);
        assertThat(watch.isStarved()).isFalse();

        for (int i = 0; i < 4; i++) {
            checkLate(50);
        }
        run(190);
        assertThat(watch.isStarved()).isTrue();

        run(10);
        assertThat(watch.isStarved()).isFalse();
    }

    private void run(int checks) {
        for (int i = 0; i < checks; i++) {
            assertThat(checkLate(0)).isEmpty();
        }
    }

    private Optional<Duration> checkLate(long millis) {
        nanos += PauseWatch.CHECK_INTERVAL.plusMillis(millis).toNanos();
        return watch.check();
    }
}
