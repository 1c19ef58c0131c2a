package io.raftkms.signer.marks.evidence;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * When to ask a node again whose RPC has failed. After each failure in a row the pause is twice as long, from 2 seconds
 * to 64: a node that restarts is soon asked again, and one that is away or overloaded is left alone. Not thread-safe.
 */
public final class RetryPause {
    private static final int MOST_DOUBLINGS = 6;

    private final LongSupplier nanoTime;
    private int failures;
    private long endNanos;

    public RetryPause(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Whether the node may be asked now. */
    public boolean isOver() {
        return failures == 0 || nanoTime.getAsLong() - endNanos >= 0;
    }

    /** The failures in a row. */
    public int failures() {
        return failures;
    }

    /** Begins the next, longer pause. */
    public void failed() {
        failures++;
        endNanos = nanoTime.getAsLong() + TimeUnit.SECONDS.toNanos(1L << Math.min(failures, MOST_DOUBLINGS));
    }

    /** Ends the pause and forgets the failures. */
    public void reset() {
        failures = 0;
    }
}
