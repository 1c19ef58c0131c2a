package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

class CollectorPausesTest {
    @Test
    void recordsACollection() {
        MetricRegistry registry = new MetricRegistry();
        try (CollectorPauses pauses = new CollectorPauses(registry)) {
            System.gc();

            await().untilAsserted(() ->
                    assertThat(registry.text()).containsPattern("(?m)^raftkms_gc_pause_seconds_count [1-9]"));
        }
    }
}
