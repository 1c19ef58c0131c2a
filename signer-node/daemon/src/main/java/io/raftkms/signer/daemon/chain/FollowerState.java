package io.raftkms.signer.daemon.chain;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * How a {@link ChainFollower} learns of new blocks. Not thread-safe.
 *
 * <pre>
 * state       reads                        next state
 * IDLE        nothing                      POLLING     this member leads
 * POLLING     the status, then commits     FOLLOWING   the last commits have the cluster's votes, and it signs at the tip
 *                                          FAILING     a read fails
 * FOLLOWING   only the commits that the    POLLING     the node is silent; a commit lacks the cluster's vote, or cannot be
 *             node's requests announce                 read; the status is due
 * FAILING     as POLLING, with back-off    POLLING     a read works
 * any                                      IDLE        this member stops leading
 * </pre>
 *
 * <p>A follower <i>lags</i> from when the {@link ReadBudget} denies it a read until it has caught up, or RPC keeps failing. It then still checks the
 * newest commit at every {@link #LOOK}, provided that its member keeps leading and the node answers in time.
 */
@NullMarked
final class FollowerState {
    static final Duration LOOK = Duration.ofSeconds(15);

    private static final int IN_TIME_UNTIL_FOLLOWING = 3;
    private static final int BLOCKS_FOR_A_STATUS = 10;
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    enum Mode {
        IDLE,
        POLLING,
        FOLLOWING,
        FAILING
    }

    private final LongSupplier nanoTime;
    private Mode mode = Mode.IDLE;
    private long inTime;
    private long signedHeight;
    private long signedNanos;
    private long polledHeight;
    private long polledNanos;
    private long lookedNanos;
    private long laggedNanos;
    private boolean lags;

    FollowerState(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    boolean is(Mode asked) {
        return mode == asked;
    }

    /**
     * Begins a check. A silent node is noticed about when the first commit without the cluster's vote is complete.
     *
     * @param usual the time between two blocks
     */
    void begin(long signed, Duration usual) {
        signedNanos = signed == signedHeight ? signedNanos : nanoTime.getAsLong();
        signedHeight = signed;
        boolean silent = hasPassed(signedNanos, usual.plus(usual.dividedBy(2)).plusSeconds(1))
                || hasPassed(signedNanos, LONGEST_SILENCE);
        boolean statusIsDue = signed - polledHeight >= BLOCKS_FOR_A_STATUS && hasPassed(polledNanos, LOOK);
        inTime = silent ? 0 : inTime;
        if (mode == Mode.FOLLOWING && (silent || statusIsDue || mustLook())) {
            mode = Mode.POLLING;
        }
    }

    void polled(long newest, boolean signsAtTip) {
        polledHeight = newest;
        polledNanos = nanoTime.getAsLong();
        mode = signsAtTip && inTime >= IN_TIME_UNTIL_FOLLOWING ? Mode.FOLLOWING : Mode.POLLING;
    }

    void compared(boolean hasOwnVotes) {
        if (hasOwnVotes) {
            inTime++;
        } else {
            fallTo(Mode.POLLING);
        }
    }

    void fallTo(Mode lower) {
        mode = lower;
        inTime = 0;
        lags &= lower != Mode.IDLE;
    }

    void denied() {
        if (!lags) {
            laggedNanos = nanoTime.getAsLong();
            lookedNanos = laggedNanos;
        }
        lags = true;
    }

    void endLag() {
        lags = false;
    }

    void looked() {
        lookedNanos = nanoTime.getAsLong();
    }

    boolean lags() {
        return lags;
    }

    boolean hasLaggedLong() {
        return lags && hasPassed(laggedNanos, LOOK);
    }

    /** Whether the chain has to be read whatever the budget says. */
    boolean mustLook() {
        return mode == Mode.IDLE || (lags && hasPassed(lookedNanos, LOOK));
    }

    private boolean hasPassed(long sinceNanos, Duration time) {
        return Duration.ofNanos(nanoTime.getAsLong() - sinceNanos).compareTo(time) >= 0;
    }
}
