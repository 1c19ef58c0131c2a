package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.marks.rpc.ProposalEvents.Proposed;

/** Receives proposals for which a node will probably ask a key to vote. */
@FunctionalInterface
public interface ProposalListener {
    void proposed(KeyId key, Proposed proposal);
}
