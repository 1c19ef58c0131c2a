package io.raftkms.consensus.chain;

import java.time.Instant;
import java.util.Objects;

/**
 * What the leader needs to read from a chain before it confirms a mark. The ledger never sees these values, only the
 * command that follows from them.
 *
 * <p>No other signer has the key after {@code began}. So the key has signed at most at the height that the chain was
 * deciding then, and two independent facts each show that a block is at or above that height:
 *
 * <ul>
 *   <li>The block is two above the first one that was read. This is enough if the node that was read was at most one
 *       block behind.
 *   <li>The time in its header is after {@code began}. This is enough if the leader's clock is not behind.
 * </ul>
 *
 * Both are required, so one of the two assumptions may fail. The block is committed, so the chain never waits for a
 * vote at its height.
 *
 * @param began when the leader first saw the unconfirmed mark with the key not paused, by its own clock
 * @param firstHeight the newest block that the leader first read after that
 */
public record RpcEvidence(Instant began, long firstHeight) {
    public RpcEvidence {
        Objects.requireNonNull(began, "began");
    }

    /** Whether a committed block is high enough, whatever its time. */
    public boolean isHighEnough(long height) {
        return height - firstHeight >= 2;
    }

    /**
     * Whether a committed block is at or above every height at which another signer can have signed.
     *
     * @param time the time in its header
     */
    public boolean isCompletedBy(long height, Instant time) {
        return isHighEnough(height) && time.isAfter(began);
    }

    /**
     * Whether a precommit that this cluster did not sign proves that another signer is still running. Both facts are
     * required here too: a node that lags shows the last votes of the stopped signer in new blocks, and a clock that is
     * behind makes their time look recent.
     *
     * @param time the time in the vote
     */
    public boolean provesAnotherSigner(long height, Instant time) {
        return height - firstHeight > 2 && time.isAfter(began);
    }
}
