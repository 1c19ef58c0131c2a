package io.raftkms.signer.marks.confirm;

/** Why {@link ConfirmationRule} does not confirm a mark yet. */
public enum ConfirmationWait {
    /** The key was sealed, or its mark changed, after the read began. */
    OUTDATED_READ,
    /** A foreign vote has a recent time. Later blocks show whether its signer still runs. */
    RECENT_FOREIGN_VOTE,
    /** A node has asked for a height far above the chain's. */
    JUMP_ABOVE_CHAIN,
    TOO_FEW_BLOCKS,
    /** The newest block is older than the attempt: the RPC node lags, or the leader's clock is ahead. */
    OLD_BLOCK,
    PAUSED
}
