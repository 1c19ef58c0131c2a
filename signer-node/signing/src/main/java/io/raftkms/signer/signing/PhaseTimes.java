package io.raftkms.signer.signing;

/** Receives the duration of each signing phase, on the thread that completes the phase. Must return immediately. */
@FunctionalInterface
public interface PhaseTimes {
    /** Ignores all times. */
    PhaseTimes NONE = (phase, nanos) -> {};

    void took(SigningPhase phase, long nanos);
}
