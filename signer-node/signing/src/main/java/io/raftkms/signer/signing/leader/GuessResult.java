package io.raftkms.signer.signing.leader;

/** The outcome of a guess. */
public enum GuessResult {
    /** The node requested the guessed vote after the guess was committed. */
    RIGHT,
    /** The node requested the guessed vote before the guess was committed, and had to wait for the commit. */
    LATE,
    /** The node requested something else. */
    WRONG
}
