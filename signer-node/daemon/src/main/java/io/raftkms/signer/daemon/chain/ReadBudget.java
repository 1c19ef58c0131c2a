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

    /** Lets the first missed blocks of an overload into the record. */
    static final int IN_OVERLOAD = 2;

    static final int NEW_LEADER_ROUNDS = 5;

    private static final int MOST = 400;
    private static final int MOST_SPARE = 40;
    private static final int SMALLEST_SHARE = 4;

    private final BooleanSupplier votesWait;
    private volatile BooleanSupplier overloaded = () -> false;
    private int size = MOST;
    private int share;
    private long left;
    private long spare;
    private long looks;
    private boolean reading;
    private int heldRounds;

    /** @param votesWait whether votes have waited since its last call */
    ReadBudget(BooleanSupplier votesWait) {
        this.votesWait = votesWait;
    }

    void yieldWhile(BooleanSupplier condition) {
        overloaded = condition;
    }

    boolean isOverloaded() {
        return overloaded.getAsBoolean();
    }

    /** Whether votes have waited in the last round, or the leader is overloaded. */
    synchronized boolean isYielding() {
        return size == LEAST;
    }

    /**
     * Called once in each round. A new leader reads every chain at once, with code that Java has not compiled yet. In an
     * overload, it first gets a few rounds for the votes that the election has delayed. Short terms share these rounds.
     */
    synchronized boolean letsLeaderRead(boolean leads, int chains) {
        // In the first round, too few votes have ended to show an overload.
        boolean mayBeOverloaded = isOverloaded() || (heldRounds == 0 && chains > VoteLoad.FEW_CHAINS);
        if (leads && !reading && heldRounds < NEW_LEADER_ROUNDS && mayBeOverloaded) {
            heldRounds++;
            return false;
        }
        reading = leads;
        heldRounds = leads ? 0 : heldRounds;
        return leads;
    }

    /** Returns whether votes have waited. */
    synchronized boolean beginRound(int chains) {
        boolean waited = votesWait.getAsBoolean();
        size = isOverloaded() || waited ? LEAST : Math.min(MOST, size + LEAST);
        spare = Math.min(left, Math.min(size, MOST_SPARE));
        // A slow node must not hold the few reads that all chains have.
        share = size == LEAST ? Math.max(SMALLEST_SHARE, size / Math.max(1, chains)) : size;
        left = size;
        looks = chains / FollowerState.LOOK.toSeconds() + 1;
        return isYielding();
    }

    /** For a read of an old block, which gets only what the last round has left over. */
    synchronized boolean takeSpare() {
        return !isOverloaded() && spare-- > 0;
    }

    /** Chains that began to lag together are overdue together. An overload spreads their looks over one more interval. */
    synchronized boolean takeLook() {
        return looks-- > 0 || !isOverloaded();
    }

    /** Returns how many of the wanted reads may be made. */
    synchronized long take(long wanted) {
        left = isOverloaded() ? Math.min(left, IN_OVERLOAD) : left;
        long granted = Math.max(0, Math.min(wanted, Math.min(share, left)));
        left -= granted;
        return granted;
    }
}
