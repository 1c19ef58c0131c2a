package io.raftkms.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Every build runs a few kills of each kind, one after the other against one cluster; chaos-tests/suites/kills runs
 * more.
 */
@Tag("slow")
class KillsIT {
    private static final int ROUNDS = Integer.getInteger("raftkms.kill.rounds", 1);

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void losesNothingAndSignsNothingTwiceUnderBlows() throws Exception {
        List<Kills.Kind> kinds = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            kinds.addAll(List.of(Kills.Kind.values()));
        }
        Path directory = Workplace.create();
        Kills.Result result = Kills.run(Program.find().asInProduction(), directory, kinds, System.out);

        assertThat(result.faults())
                .as("logs, homes and observations in %s", directory)
                .isEmpty();
        assertThat(result.rounds()).extracting(Kills.Round::kind).isEqualTo(kinds);
        Workplace.remove(directory);
    }
}
