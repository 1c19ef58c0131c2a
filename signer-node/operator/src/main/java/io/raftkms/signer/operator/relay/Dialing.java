package io.raftkms.signer.operator.relay;

import org.jspecify.annotations.NullMarked;

/** Whether a relay dials a node. */
@NullMarked
public enum Dialing {
    ACTIVE,
    /** The chain is prepared or moved out. */
    INACTIVE,
    /** The relay does not run, or runs a newer release with other states of links. */
    UNKNOWN
}
