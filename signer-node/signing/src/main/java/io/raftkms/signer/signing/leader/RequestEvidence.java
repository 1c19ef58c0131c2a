package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;

/** Compares the requests of validator nodes with other information about their chains. */
@FunctionalInterface
public interface RequestEvidence {
    /** Whether a request may help to confirm a mark or a jump. Must return immediately. */
    boolean counts(KeyState state, Reservation request);
}
