package io.raftkms.chaos.containers;

import io.raftkms.chaos.containers.Scenario.Trait;
import io.raftkms.chaos.run.InCi;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members whose machine lacks processor time, memory, open files or disk space, or whose disk was copied. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class MachinesChaos {
    @RegisterExtension
    static final ScenarioRunner RUNNER = new ScenarioRunner(Layout.BRIDGE);

    private static final Duration GAP = Duration.ofSeconds(30);

    @Test
    void theLeaderHasATwentiethOfAProcessor() throws Exception {
        RUNNER.run(Scenario.of("500 8000 starve leader").gapBelow(GAP));
    }

    @Test
    void aFollowerHasTooLittleMemory() throws Exception {
        RUNNER.run(Scenario.of("500 4000 squeeze follower").gapBelow(GAP));
    }

    @Test
    void theLeaderHasNoMoreFilesToOpen() throws Exception {
        RUNNER.run(Scenario.of("500 6000 few_files leader\n1500 2000 freeze holder")
                .gapBelow(GAP)
                .with(Trait.MEMBERS_END));
    }

    @InCi
    @Test
    void theLeadersDiskIsFull() throws Exception {
        RUNNER.run(Scenario.of("500 6000 fill leader").gapBelow(GAP).with(Trait.MEMBERS_END));
    }

    @Test
    void allDisksAreFull() throws Exception {
        RUNNER.run(Scenario.of("500 5000 fill all").with(Trait.MEMBERS_END));
    }

    @InCi
    @Test
    void theLeaderHasADouble() throws Exception {
        RUNNER.run(Scenario.of("500 4000 clone leader").gapBelow(GAP));
    }
}
