package io.raftkms.signer.signing;

/** Receives the duration of each signing phase, on the thread that completes the phase. Must return immediately. */
@FunctionalInterface
public interface PhaseTimes {
    /** Ignores all times. */
    PhaseTimes NONE = (_, _) -> {};

    void took(SigningPhase phase, long nanos);

    /** A request of this chain has just waited so long for a better node of its key. */
    default void waitedForTurn(String chainId, long nanos) {}

    /** The same for its commit. */
    default void waitedForCommit(String chainId, long nanos) {}

    /** The same for its key. */
    default void waitedForKey(String chainId, long nanos) {}
}
