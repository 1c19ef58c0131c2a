package io.raftkms.consensus.chain;

import java.time.Instant;
import java.util.Objects;

/**
 * The evidence that the leader must read from a chain before it confirms a mark. The ledger never sees these values,
 * only the resulting command.
 *
 * <p>The premise is that no other signer uses the key after {@code began}. The key therefore cannot have signed above
 * the height that the chain was deciding at that time. Each of two independent conditions shows that a block is at or
 * above that height:
 *
 * <ul>
 *   <li>The block is at least two heights above the first block that the leader read. This is sufficient if the RPC
 *       node was at most one block behind.
 *   <li>The time in the block header is after {@code began}. This is sufficient if the leader's clock is not behind.
 * </ul>
 *
 * <p>Both conditions are required, so the result still holds if one of the two assumptions is wrong. The block is
 * already committed, so the chain never waits for a vote at its height.
 *
 * @param began the time, on the leader's clock, at which the leader first saw the unconfirmed mark while the key was
 *     not paused
 * @param firstHeight the height of the latest block when the leader first read the chain after {@code began}
 */
public record RpcEvidence(Instant began, long firstHeight) {
    public RpcEvidence {
        Objects.requireNonNull(began, "began");
    }

    /** Whether a committed block is high enough, regardless of its time. */
    public boolean isHighEnough(long height) {
        return height - firstHeight >= 2;
    }

    /**
     * Whether a committed block is at or above every height at which another signer could have signed.
     *
     * @param time the time in the block header
     */
    public boolean isCompletedBy(long height, Instant time) {
        return isHighEnough(height) && time.isAfter(began);
    }

    /**
     * Whether a precommit that this cluster did not sign proves that another signer is still running. Both the height
     * and the time are checked here too. A lagging node shows the stopped signer's last votes in blocks that seem new,
     * and a clock that is behind makes those votes look recent.
     *
     * @param time the time in the vote
     */
    public boolean provesAnotherSigner(long height, Instant time) {
        return isPastLastVotes(height) && time.isAfter(began);
    }

    /** Whether a height is above the stopped signer's last votes, if the RPC node was at most one block behind. */
    public boolean isPastLastVotes(long height) {
        return height - firstHeight > 2;
    }
}
