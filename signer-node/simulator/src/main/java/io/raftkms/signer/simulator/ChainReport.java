package io.raftkms.signer.simulator;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The result of a run over several heights.
 *
 * @param latencies latency of each signature in nanoseconds, sorted, by step
 * @param lost votes and proposals that were not signed, for whatever reason
 * @param took duration of the whole run
 */
public record ChainReport(Map<Step, long[]> latencies, List<Loss> lost, Duration took) {
    /** The result of a run that has not started. */
    public static final ChainReport NOTHING = new ChainReport(Map.of(), List.of(), Duration.ZERO);

    /**
     * A vote or proposal without a usable signature.
     *
     * @param outcome how the request ended: refused, invalid or lost
     */
    public record Loss(HeightRoundStep at, SigningOutcome outcome) {}

    public long requests() {
        return signed() + lost.size();
    }

    /** Number of signatures of all steps. */
    public int signed() {
        return latencies.values().stream().mapToInt(values -> values.length).sum();
    }

    public Duration latency(Step step, double quantile) {
        return quantile(latencies.getOrDefault(step, new long[0]), quantile);
    }

    /** As {@link #latency(Step, double)}, over all steps. */
    public Duration latency(double quantile) {
        long[] all = latencies.values().stream()
                .flatMapToLong(Arrays::stream)
                .sorted()
                .toArray();
        return quantile(all, quantile);
    }

    private static Duration quantile(long[] sorted, double quantile) {
        if (sorted.length == 0) {
            return Duration.ZERO;
        }
        int rank = (int) Math.ceil(quantile * sorted.length) - 1;
        return Duration.ofNanos(sorted[Math.clamp(rank, 0, sorted.length - 1)]);
    }
}
