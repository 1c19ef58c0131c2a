package io.raftkms.signer.simulator;

import java.util.Optional;
import java.util.function.LongConsumer;

/** Simulated validator nodes that put load on a signer; a load runs once. */
public interface Load {
    /**
     * Runs heights on the calling thread until all are done, or until it is stopped.
     *
     * @param progress called with each height that is done
     */
    LoadReport run(LongConsumer progress) throws InterruptedException;

    /** Ends the run after the current height, and reports what was measured until now; may be called from any thread. */
    LoadReport stop();

    /**
     * How many requests have no signature so far, and why the last of them has none; empty if all were signed. May be
     * called from any thread.
     */
    Optional<String> trouble();
}
