package io.raftkms.signer.signing.threshold;

import io.raftkms.protocol.ConsensusPublicKey;

/** Receives what happens to this member's shares, for the audit log. Must not block. */
@FunctionalInterface
public interface ShareAudit {
    /**
     * @param action one of the words that docs/audit.md lists
     * @param detail a sentence without any secret
     */
    void record(String action, ConsensusPublicKey key, String detail);
}
