package io.raftkms.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TicksTest {
    private static final Duration PERIOD = Duration.ofMillis(100);

    @Test
    void pausesForAtMostThePeriodAndAtLeastHalfOfIt() {
        for (long end = 0; end < 300; end++) {
            assertThat(nextRun(end) - end).isBetween(50L, 100L);
        }
    }

    @Test
    void aLateTaskIsBackOnItsTickAfterTwoRuns() {
        for (long end = 0; end < 300; end++) {
            assertThat(nextRun(nextRun(end) + 1) % PERIOD.toMillis()).isZero();
        }
    }

    @Test
    void repeatsUntilTheSchedulerIsShutDown() throws InterruptedException {
        ScheduledExecutorService scheduler = DaemonThreads.timer("ticks");
        AtomicInteger runs = new AtomicInteger();

        Ticks.repeat(scheduler, Duration.ZERO, Duration.ofMillis(1), () -> {
            if (runs.incrementAndGet() == 3) {
                scheduler.shutdown();
            }
        });

        assertThat(scheduler.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        assertThat(runs).hasValue(3);
    }

    private static long nextRun(long endMillis) {
        return endMillis
                + Ticks.untilNext(PERIOD, TimeUnit.MILLISECONDS.toNanos(endMillis))
                        .toMillis();
    }
}
