package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.FailoverBudget;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the retries to a member that answers no request, as during an election or a handover. If every chain retried at
 * full speed, the calls would take the processor time that the election needs. So only a few requests retry, and the
 * others follow as soon as any request has an answer. Thread-safe.
 */
@NullMarked
final class RetryBudget {
    static final int PER_INTERVAL = 2;

    /** The requests that use up the budget may fail for reasons of their own, so no request waits longer than this. */
    static final Duration LONGEST_WAIT = FailoverBudget.HOLD.dividedBy(4);

    private final long intervalNanos;
    private long answers;
    private long beganNanos;
    private int taken;

    /** A failed attempt, with the number of answers before it. */
    record Failure(long nanos, long answers) {}

    /** @param interval the pause between the retries of a single request */
    RetryBudget(Duration interval) {
        this.intervalNanos = interval.toNanos();
    }

    synchronized void answered() {
        answers++;
    }

    synchronized Failure failed(long nowNanos) {
        return new Failure(nowNanos, answers);
    }

    /** Returns whether the request may retry now. */
    synchronized boolean take(Failure last, long nowNanos) {
        if (answers != last.answers() || nowNanos - last.nanos() >= LONGEST_WAIT.toNanos()) {
            return true;
        }
        if (taken == 0 || nowNanos - beganNanos >= intervalNanos) {
            beganNanos = nowNanos;
            taken = 0;
        }
        return ++taken <= PER_INTERVAL;
    }
}
