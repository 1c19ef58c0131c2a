package io.raftkms.signer.daemon.metrics;

import io.raftkms.signer.GeneratedPage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MetricsPageTest {
    @Test
    void pageIsWhatTheTableSays() throws IOException {
        GeneratedPage.assertUpToDate("reference/metrics.md", MetricsPage.text(), getClass());
    }
}
