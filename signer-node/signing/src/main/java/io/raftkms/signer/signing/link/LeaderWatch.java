package io.raftkms.signer.signing.link;

/** What links need to know about the cluster. All methods may be called from any thread and never block. */
public interface LeaderWatch {
    /**
     * True if this member has heard from a leader within the leaderless limit. A leader with a majority counts as
     * hearing itself.
     */
    boolean leaderHeard();

    /** True from the moment when this member leads and accepts commands until it no longer leads. */
    boolean leading();

    /**
     * Calls the listener after every change of either answer, and after every change in what
     * {@code SignatureService.publicKey} returns.
     */
    void onChange(Runnable listener);

    /** Whether a node that comes to this process may have waited for another signer before. */
    default boolean takesOver() {
        return true;
    }
}
