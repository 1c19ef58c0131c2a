package io.raftkms.signer.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.ManualScheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeriodicCheckTest {
    @Test
    void aCheckThatFailedRunsAgain() {
        ManualScheduler scheduler = new ManualScheduler();
        AtomicInteger runs = new AtomicInteger();
        PeriodicCheck.start(scheduler, Duration.ofSeconds(1), "the check of the test", () -> {
            runs.incrementAndGet();
            throw new IllegalStateException("for the test");
        });

        scheduler.tick();
        scheduler.tick();

        assertThat(runs).hasValue(2);
    }
}
