package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.GeneratedPage;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MetricsPageTest {
    @Test
    void pageIsWhatTheTableSays() throws IOException {
        GeneratedPage.assertUpToDate("reference/metrics.md", MetricsPage.text(), getClass());
    }

    @Test
    void pageExplainsExactlyTheLabelsOfTheMetrics() {
        String page = MetricsPage.text();
        List<String> explained = Pattern.compile("(?m)^\\| `(\\w+)`")
                .matcher(page.substring(page.indexOf("\n## Labels\n")))
                .results()
                .map(row -> row.group(1))
                .toList();

        assertThat(explained)
                .hasSameElementsAs(Stream.of(MetricFamily.values())
                        .flatMap(family -> family.labels().stream())
                        .toList());
    }
}
