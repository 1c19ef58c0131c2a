package io.raftkms.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.testing.Effort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a {@link Migration} for fixed seeds: once to its end, and once more with a kill after each of its ledger entries.
 * {@code -Draftkms.simulation.trials=N} runs more seeds, and {@code -Draftkms.simulation.seed=N} begins at that seed.
 */
@NullMarked
class MigrationSimulationTest {
    /**
     * Without the gate's check for a mark that is too high, seed 2 fails. So does seed 17 without the check for a rollback, and
     * seed 27 without the check for Horcrux. Look for such seeds again after a change to the histories.
     */
    private static final int FIXED_SEEDS = 30;

    private final Map<String, Integer> reached = new TreeMap<>();
    private final Map<String, Integer> excused = new TreeMap<>();
    private final Map<String, Integer> broken = new TreeMap<>();
    private final Map<String, String> reports = new TreeMap<>();
    private int histories;

    @Test
    void noDoubleSignatureAndNoMarkFarAboveTheChainWithoutAnOverride(@TempDir Path directory) throws IOException {
        long first = Long.getLong("raftkms.simulation.seed", 0);
        int trials = Integer.getInteger("raftkms.simulation.trials", Effort.count(3, FIXED_SEEDS));
        try (Fixtures fixtures = new Fixtures(directory)) {
            for (long seed = first; seed < first + trials; seed++) {
                runWithEveryKill(fixtures, seed);
            }
        }
        System.out.println(histories + " histories from seed " + first + "\nreached: " + reached + "\nexcused: "
                + excused + "\nbroken: " + broken);

        assertThat(reports.values()).isEmpty();
        if (trials >= FIXED_SEEDS) {
            assertThat(reached).containsKeys("VotesMissing", "FarAboveChain", "HorcruxMaySign");
            assertThat(OldSigner.Kind.values()).allMatch(kind -> reached.containsKey("signing after " + kind));
        }
    }

    private void runWithEveryKill(Fixtures fixtures, long seed) throws IOException {
        int entries = run(fixtures, seed, 0).entries();
        for (int killedAfter = 1; killedAfter <= entries; killedAfter++) {
            run(fixtures, seed, killedAfter);
        }
    }

    private Migration.Result run(Fixtures fixtures, long seed, int killedAfter) throws IOException {
        Migration.Result result = Migration.run(fixtures, seed, killedAfter);
        histories++;
        count(reached, result.reached());
        count(excused, result.risks());
        count(excused, result.costlyOverrides());
        count(broken, result.broken().stream().toList());
        result.broken()
                .ifPresent(promise -> reports.putIfAbsent(
                        promise,
                        "\nBroken promise: " + promise + "\n" + String.join("\n", result.log())
                                + "\nRepeat: mvn -pl chaos-tests -am test -Dtest=MigrationSimulationTest -Dsurefire.failIfNoSpecifiedTests=false -Draftkms.simulation.trials=1 -Draftkms.simulation.seed="
                                + seed));
        return result;
    }

    private static void count(Map<String, Integer> counts, Collection<?> seen) {
        seen.forEach(name -> counts.merge(name.toString(), 1, Integer::sum));
    }
}
