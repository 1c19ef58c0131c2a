package io.raftkms.signer.signing.leader;

/** What became of a guess. */
public enum GuessResult {
    /** The node asked for it when it was committed. */
    RIGHT,
    /** The node asked for it before it was committed, and waited for the rest of the time. */
    LATE,
    /** The node asked for something else. */
    WRONG
}
