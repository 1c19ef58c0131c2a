package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;

/** Compares the requests of validator nodes with what else is known of their chains. */
@FunctionalInterface
public interface RequestEvidence {
    /** Whether a request may help to confirm a mark or a jump. Must return at once. */
    boolean counts(KeyState state, Reservation request);
}
