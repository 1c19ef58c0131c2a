package io.raftkms.consensus.rule;

/** The reasons why the rule refuses a request; see the table in {@link DoubleSignRule}. */
public enum RefusalReason {
    /** The key is not enrolled on this chain: {@code state init} or {@code state import} enrolls it. */
    NOT_ENROLLED,
    /** The key no longer signs here, because it was sealed and exported to another signer. */
    SEALED,
    /** An operator paused the key for this height. */
    PAUSED,
    /** Different bytes are already reserved at this position. */
    CONFLICT,
    HEIGHT_REGRESSION,
    ROUND_REGRESSION,
    STEP_REGRESSION,
    /** The request is so far above the mark that the chain must confirm the height first. */
    BEYOND_JUMP_LIMIT,
    /** The sign bytes are not those of a vote or proposal on this chain at the stated position. */
    MALFORMED,
    /** The mark came from an operator or a file, and the chain has not confirmed it yet. */
    UNCONFIRMED,
    /** A member reserved a different vote at this position as a guess, and may have signed it. */
    GUESSED
}
