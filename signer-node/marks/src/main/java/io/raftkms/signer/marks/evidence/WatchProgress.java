package io.raftkms.signer.marks.evidence;

/** Receives the progress of a {@link BlockWatch}. */
public interface WatchProgress {
    /** A new block has no signature of the validator. */
    void noSignature(long height);

    /** A line about a node that fails or is behind; the watch goes on. */
    void trouble(String line);
}
