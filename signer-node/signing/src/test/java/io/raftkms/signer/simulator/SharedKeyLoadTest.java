package io.raftkms.signer.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.signing.link.LinkFixture;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.simulator.SharedKeyLoad.SharedKeyReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class SharedKeyLoadTest {
    private static final int HEIGHTS = 10;

    @AutoClose
    private final LinkFixture fixture = new LinkFixture();

    @TempDir
    private Path directory;

    @Test
    void everyNodeGetsItsVotesAndNoPositionIsSignedInTwoWays() throws Exception {
        SharedKeyReport report = run(3, true);

        assertThat(report.passed()).as("%s", report).isTrue();
        assertThat(report.signed()).isEqualTo(3 * 3 * HEIGHTS);
        // Each height has three requests for different blocks, four at neighbouring positions, and three at older
        // positions. The first height has only two of the latter.
        assertThat(report.conflicting().asked()).isEqualTo((3 + 4 + 3) * HEIGHTS - 1);
        assertThat(report.conflicting().refused()).isGreaterThanOrEqualTo((2 + 3) * HEIGHTS - 1);
        String observed = Files.readString(directory.resolve("observations.jsonl"));
        assertThat(observed).contains("\"node1\"", "\"node2\"", "\"node3\"");
        ObservationCheck check = ObservationCheck.of(directory.resolve("observations.jsonl"));
        assertThat(check.violations()).isEmpty();
        assertThat(check.signatures())
                .isEqualTo(
                        report.signed() + Math.toIntExact(report.conflicting().signed()));
    }

    @Test
    void oneNodeCanConflictWithItself() throws Exception {
        SharedKeyReport report = run(1, true);

        assertThat(report.passed()).as("%s", report).isTrue();
        assertThat(report.signed()).isEqualTo(3 * HEIGHTS);
    }

    @Test
    void withoutConflictsNothingIsRefused() throws Exception {
        SharedKeyReport report = run(2, false);

        assertThat(report.passed()).as("%s", report).isTrue();
        assertThat(report.conflicting()).isNull();
    }

    @Test
    void signerWithoutDoubleSignProtectionIsFound() throws Exception {
        fixture.signatures.signAnything();
        SharedKeyReport report = run(2, true);

        assertThat(report.passed()).isFalse();
        assertThat(report.differentSignatures()).isGreaterThan(HEIGHTS);
        assertThat(report.firstDifference()).contains("h/r/s 1/0/");
    }

    private SharedKeyReport run(int count, boolean conflicts) throws Exception {
        try (ObservationFile file = new ObservationFile(directory.resolve("observations.jsonl"))) {
            DifferentSignatures watch = new DifferentSignatures(file);
            List<SimulatedValidator> nodes = new ArrayList<>();
            for (int i = 1; i <= count; i++) {
                nodes.add(fixture.node(LinkFixture.tcp("node" + i), watch));
            }
            fixture.member(LinkMode.ALL, nodes.toArray(SimulatedValidator[]::new));
            for (SimulatedValidator node : nodes) {
                node.start();
            }
            List<Long> heights = new ArrayList<>();
            BenchReport.Asked asked = new BenchReport.Asked("chain", 1, HEIGHTS, 0, 1);
            try (SharedKeyLoad load = new SharedKeyLoad(nodes, watch, asked, conflicts, Clock.systemUTC())) {
                SharedKeyReport report = load.run(heights::add);
                assertThat(heights).hasSize(HEIGHTS);
                return report;
            }
        }
    }
}
