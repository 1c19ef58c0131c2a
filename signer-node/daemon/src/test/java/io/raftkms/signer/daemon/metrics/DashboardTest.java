package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.Project;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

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
        List<String> shown = metrics(String.join("\n", panels.findValuesAsString("expr")));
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
                            .as(panel.path("title").asString())
                            .isTrue();
                }
            }
        }
        assertThat(ids).doesNotHaveDuplicates();
        assertThat(cells).allMatch(cell -> cell < cells.size());
    }

    /** Without a mapping for null, Grafana paints an empty panel in the color of its base threshold: green by default. */
    @Test
    void everyStatPanelWarnsWithoutData() {
        assertThat(panels)
                .filteredOn(panel -> panel.path("type").asString().equals("stat"))
                .isNotEmpty()
                .allSatisfy(panel -> {
                    String title = panel.path("title").asString();
                    assertThat(mappings(panel, "special"))
                            .as(title)
                            .filteredOn(
                                    mapping -> mapping.path("match").asString().equals("null+nan"))
                            .extracting(mapping -> mapping.at("/result/color").asString())
                            .singleElement()
                            .isIn("red", "orange");
                    assertThat(panel.at("/fieldConfig/defaults/noValue").asString())
                            .as(title)
                            .isNotBlank();
                    // The other modes hide the color or the text.
                    assertThat(panel.at("/options/colorMode").asString())
                            .as(title)
                            .isIn("background", "value");
                    assertThat(panel.at("/options/textMode").asString())
                            .as(title)
                            .isIn("value", "value_and_name");
                });
    }

    /** Members have no links of their own if relays serve all nodes. */
    @Test
    void linksPanelShowsTheLinksOfMembersAndRelays() {
        assertThat(metrics(String.join("\n", panel("Links").findValuesAsString("expr"))))
                .contains(MetricFamily.LINKS_BY_STATE.metricName(), MetricFamily.RELAY_LINKS_BY_STATE.metricName());
    }

    @Test
    void onlyACertificateWithoutExpiryShowsATextInsteadOfATime() {
        // RFC 5280 section 4.1.2.5 gives this date to a certificate that does not expire, such as an admitted relay's.
        Duration ofAdmittedRelay =
                Duration.between(Instant.parse("2026-01-01T00:00:00Z"), Instant.parse("9999-12-31T23:59:59Z"));
        Duration century = Duration.ofDays(36_525);

        assertThat(mappings(panel("Certificates expire in"), "range"))
                .singleElement()
                .satisfies(range -> {
                    assertThat(range.path("from").asLong())
                            .isBetween(
                                    century.toSeconds(),
                                    ofAdmittedRelay.minus(century).toSeconds());
                    // Grafana 11.1 reads an upper bound of null as 0.
                    assertThat(range.path("to").asLong()).isGreaterThan(ofAdmittedRelay.toSeconds());
                    assertThat(range.at("/result/text").asString()).isNotBlank();
                });
    }

    private JsonNode panel(String title) {
        return panels.valueStream()
                .filter(panel -> panel.path("title").asString().equals(title))
                .findFirst()
                .orElseThrow();
    }

    /** The options of each value mapping of this type. */
    private static List<JsonNode> mappings(JsonNode panel, String type) {
        return panel.at("/fieldConfig/defaults/mappings")
                .valueStream()
                .filter(mapping -> mapping.path("type").asString().equals(type))
                .map(mapping -> mapping.path("options"))
                .toList();
    }

    private static List<String> metrics(String text) {
        return METRIC.matcher(text).results().map(MatchResult::group).toList();
    }
}
