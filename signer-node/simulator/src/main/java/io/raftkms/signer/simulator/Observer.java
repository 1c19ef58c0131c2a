package io.raftkms.signer.simulator;

/** Receives every request before it is sent, and every answer after it was read. May be called from several threads. */
@FunctionalInterface
public interface Observer {
    void observe(Observation observation);

    static Observer none() {
        return _ -> {};
    }
}
