package io.raftkms.chaos.simulation;

/** The accepted limits of the rules. A history counts these cases instead of failing. */
enum Risk {
    /** The first enrollment took an old file, the mark is unconfirmed, and RPC did not show the newer vote or proposal. */
    IMPORTED_MARK_TOO_LOW,
    /** The next signer has signed since the seal, and a repeated export warns that it is only a lower bound. */
    REPEATED_EXPORT,
    /** An old copy was given as the last signer's file, whose newest state would have been high enough. */
    OLD_FILE_AT_EXIT,
    /** The chain waits for the validator, so RPC confirms nothing, and no state file is recent enough. The key stays down. */
    HALT_WITHOUT_FILE,
    /** The chain waits, and the advised statement is false until the operator has typed the key's last position. */
    POSITION_TYPED_BY_HAND,
    /** A signature was lost with the only node or WAL that had it, and the key has signed that position again. */
    SIGNED_OVER_LOST_VOTE,
    /** The chain waits for a vote that was lost in that way, and the key refuses to sign another. The key stays down. */
    HALT_BY_LOST_VOTE,
    /** A repeated import with {@code --raise} is refused because the mark is above the file. It changes nothing. */
    REPEATED_LATE_FILE,
    /** The key entered without its state file after a rollback, while no RPC could be read. */
    ROLLBACK_WITHOUT_RPC,
    /** The same with RPC, but the chain had made less than two blocks since, so no vote was missing yet. */
    RECENT_ROLLBACK,
    /** The same, but the validator was jailed, so its missing votes proved nothing. */
    ROLLBACK_WHILE_JAILED,
    /** The same, but the cluster was shown an outdated file with a vote that no block has, and took it for the newest. */
    ROLLBACK_WITH_OUTDATED_FILE,
    /** The same, but the rollback took at most five minutes, and an earlier standstill made that look like the usual pace. */
    QUICK_ROLLBACK_AFTER_STANDSTILL,
    /** The chain was rolled back after the key had entered, and before its mark had passed the old signer's last vote. */
    ROLLBACK_BEFORE_CONFIRMATION,
    /** The chain waited at a height where the key's last signature was a proposal, which RPC never shows. */
    UNSEEN_PROPOSAL,
    /** A wrong height or file set a mark far above the chain, while neither RPC, a node nor the ledger showed a height. */
    HIGH_MARK_WITHOUT_RPC
}
