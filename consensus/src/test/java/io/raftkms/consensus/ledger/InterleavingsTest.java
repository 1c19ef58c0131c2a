package io.raftkms.consensus.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.testing.Effort;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Checks S1 to S3 at the level of the state machine, under random interleavings. A failure reports its seed; {@code
 * -Draftkms.interleavings.seed=SEED} repeats that run with every step printed. Together, the runs of a full search must reach everything
 * that {@link HistoryCoverage} expects.
 */
class InterleavingsTest {
    private static final int RUNS = Effort.count(500, 10_000);
    private static final int STEPS = 16;

    @Test
    void keepsItsPromisesInRandomRuns() throws Exception {
        Long only = Long.getLong("raftkms.interleavings.seed");
        long first = only != null ? only : new Random().nextLong();
        int runs = only != null ? 1 : RUNS;
        System.out.println("interleavings: " + runs + " runs from seed " + first);
        EncodedAsks asks = new EncodedAsks();
        HistoryCoverage coverage = new HistoryCoverage();
        long released = 0;
        for (long seed = first; seed != first + runs; seed++) {
            // Consecutive seeds would give Random nearly equal first values, and the first value picks the version.
            Random random = new Random(new SplittableRandom(seed).nextLong());
            InterleavedRun run = new InterleavedRun(random, asks, only != null);
            try {
                run.start();
                run.steps(STEPS);
                run.settle();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + "\n" + run.story(), e);
            }
            released += run.releases();
            coverage.add(run.log());
        }
        if (only == null) {
            System.out.println("interleavings: " + released + " signatures; rarest events: " + coverage.rarest());
            assertThat(released).as("signatures in all runs").isGreaterThan(runs);
        }
        if (only == null && Effort.isFull()) {
            assertThat(coverage.missing())
                    .as("events in no history; add them to RandomCommands")
                    .isEmpty();
        }
    }
}
