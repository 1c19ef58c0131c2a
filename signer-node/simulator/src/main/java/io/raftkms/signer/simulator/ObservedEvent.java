package io.raftkms.signer.simulator;

/** What happened. */
public enum ObservedEvent {
    REQUEST,
    SIGNATURE,
    REFUSAL,
    LOST
}
