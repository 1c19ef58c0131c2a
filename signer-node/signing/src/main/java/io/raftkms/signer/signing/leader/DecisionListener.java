package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.reason.Reason;
import java.util.Optional;

/** Receives decisions of the leader that have no entry in the log. Must return immediately. */
@FunctionalInterface
public interface DecisionListener {
    /** Ignores all decisions. */
    DecisionListener NONE = (_, _, _, _, _) -> {};

    void answered(KeyId key, String validator, Reservation asked, Decision decision, LedgerState ledger);

    /** Called after a conflict that {@link Contradictions} has found to be an alarm. */
    default void contradicted(KeyId key, String validator, Reservation asked, LedgerState ledger) {}

    /**
     * Called when the leader has signed or refused raw bytes, or has signed a second extension that must be audited.
     * Neither event appears in the Raft log.
     *
     * @param validator the link that asked
     * @param refusal the reason; empty if they were signed
     */
    default void decidedRawBytes(
            KeyId key, String validator, PrivvalRequest.SignRawBytes asked, Optional<Reason> refusal) {}
}
