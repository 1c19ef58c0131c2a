package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ScrapeTest {
    @Test
    void gaugesShareOneReadingAndEachScrapeReadsAgain() {
        MetricRegistry registry = new MetricRegistry();
        Supplier<Integer> reading = registry.oncePerScrape(new AtomicInteger()::incrementAndGet);
        registry.gauge(MetricFamily.TERM.series(), reading::get);
        registry.gauge(MetricFamily.LEADER.series(), reading::get);

        assertThat(registry.text().lines()).contains("raftkms_term 1", "raftkms_leader 1");
        assertThat(registry.text().lines()).contains("raftkms_term 2", "raftkms_leader 2");
    }
}
