package io.raftkms.signer.daemon.keys;

import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.ConsensusPublicKey;

/** Records that a key leaves or reaches this member. It gets no secret. */
@FunctionalInterface
public interface KeyAudit {
    /**
     * @param action {@code sent}, {@code stored} or {@code refused}
     * @param other the receiver of a sent key, otherwise the sender
     */
    void pushed(String action, MemberId other, ConsensusPublicKey key, String detail);
}
