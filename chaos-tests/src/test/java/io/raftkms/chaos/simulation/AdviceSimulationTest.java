package io.raftkms.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.simulation.AdviceSetup.Start;
import io.raftkms.chaos.simulation.AdviceSetup.StateFileIs;
import io.raftkms.chaos.simulation.AdviceTrial.Outcome;
import io.raftkms.testing.Effort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs an {@link AdviceTrial} for fixed seeds, once on a terminal and once as a script. {@code -Draftkms.simulation.trials=N}
 * runs more of them, and {@code -Draftkms.simulation.seed=N} begins at that seed.
 */
@NullMarked
@Tag("slow")
class AdviceSimulationTest {
    private static final long[] ONCE_FAILED = {1, 3, 9, 16, 39, 84, 119, 280, 295, 364};

    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final Map<String, String> failures = new TreeMap<>();
    private int compared;

    @Test
    void operatorWhoFollowsTheAdviceSignsWithinThreeSteps(@TempDir Path directory) throws IOException {
        long first = Long.getLong("raftkms.simulation.seed", 0);
        int trials = Integer.getInteger("raftkms.simulation.trials", Effort.count(5, 25));
        long[] seeds = LongStream.concat(
                        LongStream.range(first, first + trials),
                        LongStream.of(ONCE_FAILED).filter(any -> first == 0 && Effort.isFull()))
                .toArray();
        try (Fixtures fixtures = new Fixtures(directory)) {
            for (long seed : seeds) {
                runBothWays(fixtures, AdviceSetup.of(seed));
            }
        }
        System.out.println(seeds.length + " trials from seed " + first + ", " + compared + " compared: " + outcomes);

        assertThat(failures.values()).isEmpty();
        assertThat(compared).as("trials with the same facts both ways").isGreaterThanOrEqualTo(seeds.length / 2);
    }

    /** The seeds stop the old signer at each step of a height. */
    @Test
    void backupThatLiesAroundNeverSignsTwiceWithoutRpc(@TempDir Path directory) throws IOException {
        try (Fixtures fixtures = new Fixtures(directory)) {
            for (long seed = 0; seed < 8; seed++) {
                runBothWays(
                        fixtures,
                        new AdviceSetup(
                                1,
                                false,
                                false,
                                StateFileIs.OUTDATED_UNNOTICED,
                                50,
                                1,
                                true,
                                false,
                                Start.NODE_SWITCHED,
                                seed));
            }
        }

        assertThat(failures.values()).isEmpty();
        assertThat(outcomes.keySet())
                .anyMatch(outcome -> outcome.startsWith(Outcome.UNKNOWN_LAST_VOTE.name()))
                .anyMatch(outcome -> outcome.startsWith(Outcome.SIGNS_BY_OVERRIDE.name()));
    }

    private void runBothWays(Fixtures fixtures, AdviceSetup setup) throws IOException {
        List<Outcome> decisions = new ArrayList<>();
        List<AdviceTrial> trials = new ArrayList<>();
        try {
            // A recovery has no form without a terminal.
            for (boolean terminal : setup.start() == Start.RECOVERED ? List.of(true) : List.of(true, false)) {
                AdviceTrial trial = new AdviceTrial(fixtures, setup, terminal);
                trials.add(trial);
                Outcome outcome = trial.run();
                decisions.add(outcome);
                outcomes.merge(outcome + " after " + trial.steps() + " steps", 1, Integer::sum);
            }
            if (trials.size() == 2 && trials.get(0).hadSameFacts(trials.get(1))) {
                compared++;
                Violation.require(
                        decisions.get(0) == decisions.get(1),
                        "a terminal and a script reach the same decision: " + decisions);
            }
        } catch (Violation broken) {
            outcomes.merge("broken", 1, Integer::sum);
            List<String> log =
                    trials.stream().flatMap(trial -> trial.world.log.stream()).toList();
            failures.putIfAbsent(
                    String.valueOf(broken.getMessage()).replaceAll("[0-9]+", "N"),
                    "\nBroken promise: " + broken.getMessage() + "\n" + setup + "\n" + String.join("\n", log)
                            + "\nRepeat: mvn -pl chaos-tests -am test -Dtest=AdviceSimulationTest -Dsurefire.failIfNoSpecifiedTests=false -Draftkms.simulation.trials=1 -Draftkms.simulation.seed="
                            + setup.seed());
        }
    }
}
