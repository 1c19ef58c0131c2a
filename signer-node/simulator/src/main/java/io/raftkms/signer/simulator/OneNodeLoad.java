package io.raftkms.signer.simulator;

import io.raftkms.signer.simulator.BenchReport.Asked;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;

/** One simulated validator node as load. */
public final class OneNodeLoad implements Load {
    private final Asked asked;
    private final FirstSignature first;
    private final ChainDriver driver;

    /**
     * @param validator a node that already listens and reports to the given observer
     * @param clock gives the time of votes and proposals
     */
    public OneNodeLoad(SimulatedValidator validator, FirstSignature first, Asked asked, Clock clock) {
        this.asked = asked;
        this.first = first;
        this.driver = new ChainDriver(validator, asked.pace(), asked.extension(), clock);
    }

    @Override
    public BenchReport run(LongConsumer progress) throws InterruptedException {
        return report(driver.run(asked.firstHeight(), asked.heights(), progress));
    }

    @Override
    public BenchReport stop() {
        driver.stop();
        return report(driver.soFar());
    }

    @Override
    public Optional<String> trouble() {
        return driver.trouble();
    }

    private BenchReport report(ChainReport run) {
        return BenchReport.of(asked, run, first.latency().orElse(Duration.ZERO));
    }
}
