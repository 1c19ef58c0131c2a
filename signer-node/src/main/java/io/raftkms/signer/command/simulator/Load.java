package io.raftkms.signer.command.simulator;

import io.raftkms.signer.common.message.ExitCode;
import java.io.PrintWriter;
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

    /** The result of a load: a table for people, or its own fields as JSON. */
    interface LoadReport {
        void print(PrintWriter out);

        /** How the load ended. */
        LoadOutcome outcome();
    }
}
