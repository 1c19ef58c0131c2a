package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkms.signer.Project;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whoever is woken by a critical alert must find its cause in the shipped Grafana dashboard. */
class DashboardTest {
    /** A metric of the program, or Prometheus' own {@code up} with the jobs that it selects. */
    private static final Pattern METRIC = Pattern.compile("\\braftkms_[a-z_]+|\\bup\\{[^}]*}");

    private final JsonNode panels = Json.LENIENT
            .readTree(Project.root().resolve("deploy/grafana/raftkms.json").toFile())
            .path("panels");

    DashboardTest() throws IOException {}

    @Test
    void everyMetricOfACriticalAlertHasAPanel() throws IOException {
        List<String> shown = metrics(String.join("\n", panels.findValuesAsText("expr")));
        String rules = Files.readString(Project.root().resolve("deploy/prometheus/raftkms.rules.yml"));
        List<String> critical = Stream.of(rules.replaceAll("(?m)^ *#.*$", "").split("- (?=alert:|record:)"))
                .filter(rule -> rule.contains("severity: critical"))
                .toList();

        assertThat(critical)
                .hasSizeGreaterThan(15)
                .allSatisfy(rule -> assertThat(metrics(rule.substring(0, rule.indexOf("labels:"))))
                        .as(rule.lines().findFirst().orElseThrow())
                        .isNotEmpty()
                        .isSubsetOf(shown));
    }

    @Test
    void panelsHaveTheirOwnIdsAndFillTheGridWithoutOverlap() {
        List<Integer> ids = new ArrayList<>();
        Set<Integer> cells = new HashSet<>();
        for (JsonNode panel : panels) {
            ids.add(panel.path("id").asInt());
            JsonNode place = panel.path("gridPos");
            int left = place.path("x").asInt();
            int top = place.path("y").asInt();
            for (int y = top; y < top + place.path("h").asInt(); y++) {
                for (int x = left; x < left + place.path("w").asInt(); x++) {
                    assertThat(x < 24 && cells.add(24 * y + x))
                            .as(panel.path("title").asText())
                            .isTrue();
                }
            }
        }
        assertThat(ids).doesNotHaveDuplicates();
        assertThat(cells).allMatch(cell -> cell < cells.size());
    }

    private static List<String> metrics(String text) {
        return METRIC.matcher(text).results().map(MatchResult::group).toList();
    }
}
