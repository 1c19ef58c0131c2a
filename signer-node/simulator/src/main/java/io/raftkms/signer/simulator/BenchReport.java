package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of {@code bench}.
 *
 * @param schema always {@code raftkms-bench/1}
 * @param heights number of requested heights
 * @param ratePerSecond requested signatures per second, 0 for back to back
 * @param extensionBytes size of each precommit's vote extension
 * @param signed number of valid signatures
 * @param refused number of requests that were answered with an error
 * @param invalid number of answers that a real node would drop or halt at
 * @param lost number of requests without an answer in any try
 * @param seconds duration of the whole run
 * @param throughputPerSecond signed / seconds
 * @param firstSignatureMs from the first request to its answer
 * @param types latencies by proposal, prevote, precommit and all
 * @param stopped whether a signal ended the run, so that the remaining heights were not requested
 * @param firstFailure position and reason of the first request without a signature; null if all were signed
 * @param phases duration of each phase of a signature, as measured by the members; null if no members were asked
 */
public record BenchReport(
        String schema,
        String chainId,
        long firstHeight,
        long heights,
        double ratePerSecond,
        int extensionBytes,
        int signed,
        long refused,
        long invalid,
        long lost,
        double seconds,
        double throughputPerSecond,
        double firstSignatureMs,
        Map<String, Latency> types,
        boolean stopped,
        String firstFailure,
        Map<String, Phase> phases)
        implements LoadReport {
    /** Proposal, prevote and precommit. */
    static final int SIGNATURES_PER_HEIGHT = 3;

    private static final double NANOS_PER_MILLI = 1e6;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double P50 = 0.50;
    private static final double P99 = 0.99;

    /** Milliseconds; a latency runs from the request's first try to its answer. */
    public record Latency(int count, double p50Ms, double p99Ms, double maxMs) {}

    /** One phase of a signature, as measured by the members. */
    public record Phase(long count, double meanMs) {}

    /** What was asked for. */
    public record Asked(String chainId, long firstHeight, long heights, double ratePerSecond, int extensionBytes) {
        ChainDriver.Pace pace() {
            return ratePerSecond > 0 ? ChainDriver.Pace.perSecond(ratePerSecond) : ChainDriver.Pace.backToBack();
        }

        ByteString extension() {
            return ByteString.copyFrom(new byte[extensionBytes]);
        }
    }

    /**
     * Only the number of finished heights decides whether the run was stopped. The thread that runs it and the one that
     * stops it may both report, and whichever comes first must say the same.
     */
    static BenchReport of(Asked asked, ChainReport run, Duration firstSignature) {
        double seconds = run.took().toNanos() / NANOS_PER_SECOND;
        return new BenchReport(
                "raftkms-bench/1",
                asked.chainId(),
                asked.firstHeight(),
                asked.heights(),
                asked.ratePerSecond(),
                asked.extensionBytes(),
                run.signed(),
                count(run, SigningOutcome.Refused.class),
                count(run, SigningOutcome.Invalid.class),
                count(run, SigningOutcome.Lost.class),
                seconds,
                seconds > 0 ? run.signed() / seconds : 0,
                millis(firstSignature),
                latencies(run),
                run.requests() / SIGNATURES_PER_HEIGHT < asked.heights(),
                firstFailure(run),
                null);
    }

    public BenchReport withPhases(Map<String, Phase> measured) {
        return new BenchReport(
                schema,
                chainId,
                firstHeight,
                heights,
                ratePerSecond,
                extensionBytes,
                signed,
                refused,
                invalid,
                lost,
                seconds,
                throughputPerSecond,
                firstSignatureMs,
                types,
                stopped,
                firstFailure,
                measured);
    }

    /** Latencies of proposals, prevotes and precommits, and of all together. */
    static Map<String, Latency> latencies(ChainReport run) {
        Map<String, Latency> types = new LinkedHashMap<>();
        for (Step step : List.of(Step.PROPOSAL, Step.PREVOTE, Step.PRECOMMIT)) {
            int count = run.latencies().getOrDefault(step, new long[0]).length;
            types.put(
                    step.toString(),
                    new Latency(
                            count,
                            millis(run.latency(step, P50)),
                            millis(run.latency(step, P99)),
                            millis(run.latency(step, 1))));
        }
        types.put(
                "all",
                new Latency(run.signed(), millis(run.latency(P50)), millis(run.latency(P99)), millis(run.latency(1))));
        return types;
    }

    /** Position and reason of the first request without a signature; null if all were signed. */
    static String firstFailure(ChainReport run) {
        return run.lost().stream()
                .findFirst()
                .map(loss -> loss.at() + ": " + loss.outcome().why())
                .orElse(null);
    }

    @Override
    public void print(PrintWriter out) {
        if (stopped) {
            out.printf(
                    Locale.ROOT,
                    "STOPPED EARLY by a signal, after %d of %d requests; the results are partial%n",
                    signed + refused + invalid + lost,
                    SIGNATURES_PER_HEIGHT * heights);
        }
        printLatencies(types, out);
        if (phases != null) {
            out.printf(Locale.ROOT, "%-10s %8s %10s%n", "phase", "count", "mean ms");
            phases.forEach((name, phase) ->
                    out.printf(Locale.ROOT, "%-10s %8d %10.3f%n", name, phase.count(), phase.meanMs()));
        }
        out.printf(
                Locale.ROOT,
                "%d signed in %.1f s: %.1f a second; first signature after %.1f ms%n",
                signed,
                seconds,
                throughputPerSecond,
                firstSignatureMs);
        out.printf(Locale.ROOT, "refused %d, invalid %d, lost %d%n", refused, invalid, lost);
        if (firstFailure != null) {
            out.println("first failure at h/r/s " + firstFailure);
        }
    }

    /** A table with a row for each type of request. */
    static void printLatencies(Map<String, Latency> types, PrintWriter out) {
        out.printf(Locale.ROOT, "%-10s %8s %10s %10s %10s%n", "", "count", "p50 ms", "p99 ms", "max ms");
        types.forEach((type, latency) -> out.printf(
                Locale.ROOT,
                "%-10s %8d %10.2f %10.2f %10.2f%n",
                type,
                latency.count(),
                latency.p50Ms(),
                latency.p99Ms(),
                latency.maxMs()));
    }

    @Override
    public LoadOutcome outcome() {
        return complete() ? LoadOutcome.ALL_SIGNED : LoadOutcome.INCOMPLETE;
    }

    /** Whether every request that was made was signed. */
    public boolean complete() {
        return refused + invalid + lost == 0;
    }

    static long count(ChainReport run, Class<? extends SigningOutcome> outcome) {
        return run.lost().stream()
                .filter(loss -> outcome.isInstance(loss.outcome()))
                .count();
    }

    public static double millis(Duration duration) {
        return duration.toNanos() / NANOS_PER_MILLI;
    }
}
