package io.raftkms.signer.simulator;

import java.time.Duration;
import java.util.Optional;

/** Measures how long the very first signature took; passes every observation on. */
public final class FirstSignature implements Observer {
    private final Observer next;
    private Duration latency;

    public FirstSignature(Observer next) {
        this.next = next;
    }

    @Override
    public void observe(Observation observation) {
        note(observation);
        next.observe(observation);
    }

    private synchronized void note(Observation observation) {
        if (latency == null && observation.event() == ObservedEvent.SIGNATURE) {
            latency = Duration.ofNanos(observation.endNanos() - observation.beginNanos());
        }
    }

    synchronized Optional<Duration> latency() {
        return Optional.ofNullable(latency);
    }
}
