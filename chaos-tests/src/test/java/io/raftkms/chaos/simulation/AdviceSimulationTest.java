package io.raftkms.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.testing.Effort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs an {@link AdviceTrial} for fixed seeds. {@code -Draftkms.simulation.trials=N} runs more of them, and
 * {@code -Draftkms.simulation.seed=N} begins at that seed.
 */
@NullMarked
class AdviceSimulationTest {
    private static final long[] ONCE_FAILED = {48, 154, 166, 196, 299, 438, 490, 546, 567};

    @Test
    void operatorWhoFollowsTheAdviceSignsWithinThreeSteps(@TempDir Path directory) throws IOException {
        long first = Long.getLong("raftkms.simulation.seed", 0);
        int trials = Integer.getInteger("raftkms.simulation.trials", Effort.count(5, 25));
        long[] seeds = LongStream.concat(
                        LongStream.range(first, first + trials),
                        LongStream.of(ONCE_FAILED).filter(any -> first == 0 && Effort.isFull()))
                .toArray();
        Map<String, Integer> outcomes = new TreeMap<>();
        Map<String, String> failures = new TreeMap<>();
        try (Fixtures fixtures = new Fixtures(directory)) {
            for (long seed : seeds) {
                AdviceTrial.Setup setup = AdviceTrial.Setup.of(seed);
                AdviceTrial trial = new AdviceTrial(fixtures, setup);
                try {
                    outcomes.merge(trial.run() + " after " + trial.steps() + " steps", 1, Integer::sum);
                } catch (Violation broken) {
                    outcomes.merge("broken", 1, Integer::sum);
                    failures.putIfAbsent(
                            String.valueOf(broken.getMessage()).replaceAll("[0-9]+", "N"),
                            "\nBroken promise: " + broken.getMessage() + "\n" + setup + "\n"
                                    + String.join("\n", trial.world.log)
                                    + "\nRepeat: mvn -pl chaos-tests -am test -Dtest=AdviceSimulationTest -Dsurefire.failIfNoSpecifiedTests=false -Draftkms.simulation.trials=1 -Draftkms.simulation.seed="
                                    + seed);
                }
            }
        }
        System.out.println(seeds.length + " trials from seed " + first + ": " + outcomes);

        assertThat(failures.values()).isEmpty();
    }
}
