package io.raftkms.signer.simulator;

/** How a load ended. */
public enum LoadOutcome {
    /** The signer answered as a validator node needs it. */
    ALL_SIGNED,
    /** A request got no valid signature. */
    INCOMPLETE,
    /** The signer signed two messages that conflict. */
    CONFLICT
}
