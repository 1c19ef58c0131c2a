package io.raftkms.signer.signing;

/** Receives how long the phases of signatures took, on the thread that ends the phase. Must return at once. */
@FunctionalInterface
public interface PhaseTimes {
    /** Ignores all times. */
    PhaseTimes NONE = (phase, nanos) -> {};

    void took(SigningPhase phase, long nanos);
}
