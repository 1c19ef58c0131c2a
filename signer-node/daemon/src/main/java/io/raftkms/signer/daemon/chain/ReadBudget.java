package io.raftkms.signer.daemon.chain;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * How many reads all chains together may make in one round of the commit watch. The budget drops to its minimum when votes
 * wait, and grows again while they do not. Confirmations, plans and a chain's overdue look need no budget. Thread-safe.
 */
@NullMarked
final class ReadBudget {
    /** Enough for a few fast chains, so that a small cluster does not lag. Also the growth in each round. */
    static final int LEAST = 20;

    private static final int MOST = 400;
    private static final int MOST_SPARE = 40;
    private static final int SMALLEST_SHARE = 4;

    private final BooleanSupplier votesWait;
    private volatile BooleanSupplier suspended = () -> false;
    private int size = MOST;
    private int share;
    private long left;
    private long spare;

    /** @param votesWait whether votes have waited since its last call */
    ReadBudget(BooleanSupplier votesWait) {
        this.votesWait = votesWait;
    }

    void suspendWhile(BooleanSupplier condition) {
        suspended = condition;
    }

    synchronized boolean isTight() {
        return size == LEAST;
    }

    boolean isSuspended() {
        return suspended.getAsBoolean();
    }

    /** Returns whether votes have waited. */
    synchronized boolean beginRound(int chains) {
        size = votesWait.getAsBoolean() ? LEAST : Math.min(MOST, size + LEAST);
        spare = Math.min(left, Math.min(size, MOST_SPARE));
        // A slow node must not hold the few reads that all chains have.
        share = size == LEAST ? Math.max(SMALLEST_SHARE, size / Math.max(1, chains)) : size;
        left = size;
        return size == LEAST;
    }

    /** For a read of an old block, which gets only what the last round has left over. */
    synchronized boolean takeSpare() {
        return !isSuspended() && spare-- > 0;
    }

    /** Returns how many of the wanted reads may be made. */
    synchronized long take(long wanted) {
        long granted = Math.max(0, Math.min(wanted, Math.min(share, left)));
        left -= granted;
        return granted;
    }
}
