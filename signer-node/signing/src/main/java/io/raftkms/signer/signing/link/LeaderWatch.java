package io.raftkms.signer.signing.link;

/** The cluster state that links need. All methods may be called from any thread and never block. */
public interface LeaderWatch {
    /**
     * True if this member has heard from a leader within the leaderless limit. A leader with a majority counts as
     * having heard from a leader.
     */
    boolean leaderHeard();

    /** True from the moment when this member leads and accepts commands until it no longer leads. */
    boolean leading();

    /**
     * Calls the listener whenever the result of either method above, or of {@code SignatureService.publicKey}, changes.
     */
    void onChange(Runnable listener);

    /** Returns whether a node that starts using this process may previously have been waiting for another signer. */
    default boolean takesOver() {
        return true;
    }
}
