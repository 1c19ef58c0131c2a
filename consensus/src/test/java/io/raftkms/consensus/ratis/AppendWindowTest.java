package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AppendWindowTest {
    private final AppendWindow window = new AppendWindow(16);

    @Test
    void followsTheDistanceButNotTheLoad() {
        assertThat(window.size()).isEqualTo(16);
        assertThat(sizeAfter(1, 200)).isEqualTo(1);
        assertThat(sizeAfter(20, 25)).isEqualTo(7);
        assertThat(sizeAfter(150, 150)).isEqualTo(16);
    }

    private int sizeAfter(long shortestMillis, long usualMillis) {
        for (int sample = 0; sample < AppendWindow.SAMPLES; sample++) {
            window.measured(Duration.ofMillis(sample == 3 ? shortestMillis : usualMillis));
        }
        return window.size();
    }
}
