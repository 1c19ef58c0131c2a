package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class KeyHandoversTest {
    private final AtomicLong nanos = new AtomicLong();
    private final KeyHandovers handovers = new KeyHandovers(nanos::get);

    @Test
    void repeatedHandoversWaitLongerButAlwaysHappen() {
        List<Integer> waits = new ArrayList<>();
        for (int term = 1; term <= 7; term++) {
            waits.add(secondsUntilAllowed(term));
            assertThat(handovers.allows(term))
                    .as("another attempt in the same term")
                    .isTrue();
        }

        assertThat(waits).containsExactly(0, 0, 5, 10, 20, 40, 40);
    }

    @Test
    void calmResetsThePause() {
        for (int term = 1; term <= 4; term++) {
            secondsUntilAllowed(term);
        }

        nanos.addAndGet(KeyHandovers.FORGOTTEN.toNanos());

        assertThat(List.of(secondsUntilAllowed(5), secondsUntilAllowed(6))).containsExactly(0, 0);
    }

    private int secondsUntilAllowed(long term) {
        int seconds = 0;
        while (seconds < 1000 && !handovers.allows(term)) {
            seconds++;
            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        }
        return seconds;
    }
}
