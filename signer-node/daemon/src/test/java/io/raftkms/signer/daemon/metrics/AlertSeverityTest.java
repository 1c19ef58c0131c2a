package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.Project;
import io.raftkms.signer.admin.report.Concern;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The shipped alerts take their severity from {@link Concern}, as the status does. */
class AlertSeverityTest {
    private static final String NONE = "none";

    /** The optional line above an alert, the alert's name, and the text up to its summary. */
    private static final Pattern ALERT =
            Pattern.compile("(?s)(?:# concern: (\\w+)\\n *)?- alert: (\\w+)\\n(.*?) summary: ");

    private static final Pattern SELECTED_CONCERN = Pattern.compile("concern=\"(\\w+)\"");

    /** @param concern empty if the line is missing */
    private record Alert(String name, String concern, String rule) {}

    private final String rules = Files.readString(Project.root().resolve("deploy/prometheus/raftkms.rules.yml"));
    private final List<Alert> alerts = ALERT.matcher(rules)
            .results()
            .map(found -> new Alert(found.group(2), found.group(1) == null ? "" : found.group(1), found.group(3)))
            .toList();

    AlertSeverityTest() throws IOException {}

    @Test
    void everyAlertNamesAConcernAndHasItsSeverity() {
        assertThat(alerts)
                .hasSameSizeAs(
                        rules.lines().filter(line -> line.contains("- alert:")).toList());
        assertThat(alerts).filteredOn(alert -> !alert.concern().equals(NONE)).allSatisfy(alert -> {
            assertThat(alert.concern())
                    .as("the line \"# concern:\" above " + alert.name())
                    .isIn(Stream.of(Concern.values()).map(Concern::word).toList());
            boolean down = Concern.ofWord(alert.concern()).severity() == Verdict.DOWN;
            assertThat(alert.rule()).as(alert.name()).contains("severity: " + (down ? "critical" : "warning") + "\n");
        });
    }

    @Test
    void onlyWhatIsNoProblemOfTheStatusLacksAConcern() {
        assertThat(alerts)
                .filteredOn(alert -> alert.concern().equals(NONE))
                .extracting(Alert::name)
                .containsExactlyInAnyOrder("RaftkmsNoMember", "RaftkmsNotWatched", "RaftkmsUpgradeAhead");
    }

    @Test
    void everyConcernHasAnAlert() {
        assertThat(alerts.stream().map(Alert::concern))
                .containsAll(Stream.of(Concern.values()).map(Concern::word).toList());
    }

    @Test
    void anAlertSelectsOnlyItsOwnConcern() {
        assertThat(alerts)
                .allSatisfy(alert -> assertThat(
                                SELECTED_CONCERN.matcher(alert.rule()).results().map(found -> found.group(1)))
                        .as(alert.name())
                        .isSubsetOf(alert.concern()));
    }
}
