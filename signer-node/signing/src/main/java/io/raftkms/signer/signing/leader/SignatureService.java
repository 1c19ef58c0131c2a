package io.raftkms.signer.signing.leader;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import java.util.concurrent.CompletableFuture;

/** Provides links with the cluster's signatures and the corresponding public keys. */
public interface SignatureService extends LinkKeys {
    /**
     * Answers a request for a signature that the link has checked. The request is handled locally if this member is the
     * leader, and forwarded otherwise. During elections and after unknown outcomes, the request is held until its hold
     * time is over.
     *
     * @param validator the link of the request, for logs and metrics
     * @param connection identifies the node's connection, for marks that the chain has not confirmed yet; not 0
     * @param key the key of the validator's chain, as returned by {@link #publicKey}
     * @param request {@code SignVote}, {@code SignProposal} or {@code SignRawBytes}
     * @param receivedNanos {@link System#nanoTime()} at which the complete request had arrived
     * @return never fails, and always completes within 4.5 s after receipt
     */
    CompletableFuture<SignatureResult> sign(
            String validator, long connection, ConsensusPublicKey key, PrivvalRequest request, long receivedNanos);
}
