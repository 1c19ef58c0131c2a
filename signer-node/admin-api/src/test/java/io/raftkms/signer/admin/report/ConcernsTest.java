package io.raftkms.signer.admin.report;

import static io.raftkms.signer.admin.report.ReportSketch.ADDRESS;
import static io.raftkms.signer.admin.report.ReportSketch.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.DurationText;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.admin.api.RemedyReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How bad the status finds what a chain says about its validator. */
class ConcernsTest {
    private static final String NODE = "tcp://127.0.0.1:27101";
    private static final NodeFacts SIX_SECONDS = new NodeFacts(null, null, false, false, false, false, 6000, true);

    private final ReportSketch cluster = new ReportSketch();

    @Test
    void manualHasTheTable() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../../docs/monitor.md")).stream()
                .filter(line -> line.matches("\\| `[a-z_]+` \\| `(DOWN|DEGRADED)`.*"))
                .map(line -> line.replaceFirst("[^|]*\\|$", ""))
                .toList();

        assertThat(rows)
                .containsExactlyElementsOf(Stream.of(Concern.values())
                        .map(row -> "| `" + row.word() + "` | `" + row.severity() + "` | "
                                + DurationText.of(row.patience()) + " |")
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "enrolled, true, active, 10, 500,",
        "enrolled, true, active, 96, 500, low_allowance",
        "enrolled, true, jailed, 0, 500, jailed",
        "enrolled, true, tombstoned, 0, 500, tombstoned",
        "enrolled, false, jailed, 0, 500, jailed",
        "enrolled, false, tombstoned, 0, 500, tombstoned",
        "enrolled, false, inactive, 0, 500, outside_set",
        "enrolled, false, , 0, 500, left_set",
        "enrolled, false, , 0, 4000000, outside_set",
        "paused, true, missing, 10, 500, stopped",
        "paused, true, missing, 10, 4000000, overdue",
        "paused, true, missing, 25, 500, near_jail",
        "paused, false, jailed, 0, 500, jailed",
        "paused, false, tombstoned, 0, 500, tombstoned"
    })
    void recordOfTheChainRaisesAnyVerdict(
            String key, boolean inSet, String standing, long missed, long signedMs, String concern) {
        has(key, signedMs);
        Long block = List.of("active", "missing").contains(String.valueOf(standing)) ? 300L : null;
        JailDistance jail = new JailDistance(ADDRESS, standing, 200, 1000, 100, missed, block, null, null);
        cluster.observed = List.of(seen(inSet).with(standing == null ? List.of() : List.of(jail)));

        assertThat(problems())
                .map(ProblemReport::concern)
                .isEqualTo(Stream.ofNullable(concern).toList());
        if (standing != null && concern != null) {
            assertThat(problems().getFirst().cause()).contains(jail.sentence());
        }
    }

    @Test
    void certainJailIsDownAlthoughTheChainSigns() {
        has("enrolled", 500);
        cluster.observed = List.of(seen(true)
                .with(List.of(new JailDistance(
                        ADDRESS, "active", 200, 150, 15, 22, 251L, 51_000L, null, true, true, false, false))));

        assertThat(cluster.line().signs()).isTrue();
        assertThat(cluster.line().atRisk()).isTrue();
        assertThat(problems()).map(ProblemReport::concern).containsExactly("jail_ahead");
    }

    @ParameterizedTest
    @CsvSource({"jailed, false, true", "jailed, true, false", "tombstoned, false, false"})
    void onlyTheChainThatHasJailedGetsTheUnjailTransaction(String standing, boolean byProvider, boolean unjails) {
        has("paused", 500);
        cluster.observed = List.of(seen(true)
                .with(List.of(new JailDistance(
                        ADDRESS, standing, 200, 150, 15, 0, null, null, null, false, false, false, byProvider))));

        assertThat(problems().getFirst().remedies().stream()
                        .map(RemedyReport::action)
                        .anyMatch("unjail"::equals))
                .isEqualTo(unjails);
    }

    @ParameterizedTest
    @CsvSource({"60000, 20, not_signing", "120000, 30, near_jail", "500, 10, "})
    void lastCountRunsDownWhileNothingIsSignedAndRpcFails(long signedMs, long missed, String concern) {
        has("enrolled", signedMs);
        KeyObservation unknown = new KeyObservation(ADDRESS, null, null, 100, 0, 0, 0, 0, false, 0, 0, 100);
        JailDistance last = new JailDistance(ADDRESS, "active", 200, 1000, 100, 10, 291L, 91 * 6000L, null);
        cluster.observed = List.of(new ChainObservation(
                        CHAIN, 200L, 120_000L, null, null, false, "refused", List.of(unknown), null, SIX_SECONDS)
                .with(List.of(last)));

        JailDistance estimate = cluster.line().slashing();

        assertThat(estimate.estimated()).isTrue();
        assertThat(estimate.missed()).isEqualTo(missed);
        assertThat(estimate.jailInMs()).isEqualTo((101 - missed) * 6000);
        assertThat(problems())
                .map(ProblemReport::concern)
                .isEqualTo(Stream.ofNullable(concern).toList());
    }

    @Test
    void chainAtRiskComesFirstAmongThoseThatSign() {
        ClusterReport report =
                new SampleCluster(40).stands("chain-33", "active", 480).report();

        assertThat(report.chains().getFirst().chainId()).isEqualTo("chain-33");
        assertThat(report.chains()).filteredOn(ChainStatus::atRisk).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"200, true", "201, true", "150, false", "260, false"})
    void upgradeIsNamedOnlyIfTheNodeHasStoppedThere(long height, boolean named) {
        has("enrolled", 300_000);
        ChainUpgrade upgrade = new ChainUpgrade("v2\n@all", height, 0L);
        cluster.observed = List.of(seen(true).with(upgrade));

        assertThat(problems().getFirst().cause().contains(upgrade.title())).isEqualTo(named);
        assertThat(problems().getFirst().cause()).doesNotContain("\n");
        assertThat(cluster.line().upgrade()).isEqualTo(height > 200 ? upgrade : null);
    }

    private void has(String keyState, long signedMs) {
        cluster.keys.add(ReportSketch.key(new LedgerReport.Mark(200, 0, "precommit"), 3, keyState, false, false));
        cluster.relays.put("val-1", ReportSketch.link(NODE, "200/0/precommit", signedMs, null));
    }

    private static ChainObservation seen(boolean inSet) {
        KeyObservation key = new KeyObservation(ADDRESS, inSet, 0.1, 100, 0, 0, 0, 0, false, 0, 0, 100);
        return new ChainObservation(CHAIN, 200L, 100L, false, null, false, null, List.of(key), null, SIX_SECONDS);
    }

    private List<ProblemReport> problems() {
        return cluster.report().overview().problems();
    }
}
