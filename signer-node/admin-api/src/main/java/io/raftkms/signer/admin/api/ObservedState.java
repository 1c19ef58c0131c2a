package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;

/** What a member saw of the leader, or of a link. If members or links differ, the state that comes first here stands for the cluster. */
@NullMarked
public enum ObservedState {
    LEADING,
    FOLLOWING,
    LEADERLESS,
    /** The member's own process did not run. */
    STALLED,

    /** The link refuses requests without asking the ledger. */
    REFUSING,
    /** The node uses the link. */
    ADMITTED,
    /** The link waits in the node's queue. */
    PARKED,
    NODE_DOWN,
    /** The link does not dial, because it has no key to show. */
    KEYLESS,
    NODE_UNREACHABLE,
    CONNECTING,
    RELAY_SILENT
}
