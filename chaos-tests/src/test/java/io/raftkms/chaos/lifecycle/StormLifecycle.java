package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.run.Run.Distance;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.run.StormRun;
import io.raftkms.chaos.run.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Random faults, with a new seed each time. A failed run leaves a bundle in target, with the command that repeats it.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class StormLifecycle {
    private static final int SECONDS = 20;

    private final Program program = Program.find();
    private Path directory;

    @BeforeEach
    void makeADirectory() throws IOException {
        directory = Workplace.create();
    }

    @AfterEach
    void removeEverything() throws IOException {
        Workplace.remove(directory);
    }

    @Test
    void signsOnThroughKillsStopsAndStandstills() throws Exception {
        Verdict verdict = run(EnumSet.of(Fault.KILL, Fault.STOP, Fault.FREEZE));

        assertThat(verdict.faults()).isEmpty();
        assertThat(verdict.lost()).isEmpty();
    }

    private Verdict run(Set<Fault> faults) throws Exception {
        long seed = new Random().nextInt(1_000_000);
        Schedule schedule = Schedule.random(seed, Duration.ofSeconds(SECONDS), faults);
        Path bundle = program.home().resolve("chaos-tests/target/bundle-" + seed);
        String again = "chaos-tests/suites/storm --seed " + seed + " --script " + bundle.resolve("schedule.txt");
        System.out.println(again);
        Verdict verdict = new StormRun(
                        program, new Plan(seed, schedule, 1, 0, Distance.LAN, 50, 0, again), directory, System.out)
                .run(bundle);
        System.out.print(verdict.text());
        return verdict;
    }
}
