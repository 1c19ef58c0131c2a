package io.raftkms.chaos.containers;

import io.raftkms.chaos.containers.Scenario.Trait;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members that end or are frozen. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class EndsChaos {
    @RegisterExtension
    static final ScenarioRunner RUNNER = new ScenarioRunner(Layout.BRIDGE);

    private static final Duration FAILOVER = Duration.ofSeconds(30);
    /** Shorter than the 20 seconds for which a member is away: the others must sign before it is back. */
    private static final Duration LESS_THAN_THAT = Duration.ofSeconds(17);

    private static final Duration OUTSTANDING = Duration.ofSeconds(3);

    @Test
    void twoAreKilled() throws Exception {
        RUNNER.run(Scenario.of("500 5000 kill two").silentAfterItsFirst(OUTSTANDING));
    }

    @Test
    void allAreKilledTwice() throws Exception {
        RUNNER.run(Scenario.of("500 5000 kill all").with(Trait.ALL_KILLED_AT_THE_END));
    }

    @Test
    void oneAfterTheOtherIsStartedAgain() throws Exception {
        RUNNER.run(Scenario.of("500 100 roll all").gapBelow(FAILOVER));
    }

    /** Each pause is shorter than any timeout. */
    @Test
    void theLeaderPausesForATenthOfASecond() throws Exception {
        RUNNER.run(Scenario.of("""
                300  100 freeze leader
                900  100 freeze leader
                1500 100 freeze holder
                2100 100 freeze two
                2700 100 freeze all
                """).gapBelow(FAILOVER));
    }

    /** The pause is longer than any timeout. */
    @Test
    void theHolderPausesForTwentySeconds() throws Exception {
        RUNNER.run(Scenario.of("500 20000 freeze holder").gapBelow(LESS_THAN_THAT));
    }

    @Test
    void allPauseForSixSeconds() throws Exception {
        RUNNER.run(Scenario.of("500 6000 freeze all").with(Trait.ALL_KILLED_AT_THE_END));
    }
}
