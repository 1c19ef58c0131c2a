package io.raftkms.signer.lab.demo;

import io.raftkms.signer.simulator.BenchReport;
import io.raftkms.signer.simulator.LoadOutcome;
import io.raftkms.signer.simulator.LoadReport;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/**
 * The result of {@code bench --round-trip}.
 *
 * @param schema always {@code raftkms-bench-sites/1}
 * @param roundTripMs simulated round trip time between any two sites
 */
public record SitesReport(String schema, int roundTripMs, List<Stage> stages) implements LoadReport {
    /**
     * One load.
     *
     * @param when when it was measured, in words
     * @param leader the leader at the end of the load
     * @param link the member from which the node took its signatures
     * @param unsigned number of requests without a signature
     */
    public record Stage(String when, String leader, String link, BenchReport.Latency latency, long unsigned) {}

    @Override
    public void print(PrintWriter out) {
        out.println("Three sites with a round-trip time of " + roundTripMs
                + " ms. The validator node is next to member a.");
        out.println();
        line(out, "", "leader", "link", "p50 ms", "p99 ms");
        for (Stage stage : stages) {
            line(
                    out,
                    stage.when(),
                    stage.leader(),
                    stage.link(),
                    String.format(Locale.ROOT, "%.1f", stage.latency().p50Ms()),
                    String.format(Locale.ROOT, "%.1f", stage.latency().p99Ms()));
        }
    }

    private static void line(PrintWriter out, String when, String leader, String link, String p50, String p99) {
        out.println(String.format(Locale.ROOT, "%-28s %-8s %-8s %8s %8s", when, leader, link, p50, p99));
    }

    @Override
    public LoadOutcome outcome() {
        return stages.stream().allMatch(stage -> stage.unsigned() == 0)
                ? LoadOutcome.ALL_SIGNED
                : LoadOutcome.INCOMPLETE;
    }
}
