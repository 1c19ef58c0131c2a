package io.raftkms.signer.signing.peer;

import io.raftkms.consensus.MemberId;
import java.util.concurrent.CompletableFuture;

/**
 * Answers one {@link PeerCall}.
 *
 * @param <Q> the request
 * @param <R> the reply
 */
@FunctionalInterface
public interface PeerService<Q, R> {
    /** Runs only if the request could be read and the caller has the call's {@link Right}. */
    CompletableFuture<R> answer(MemberId caller, Q request);

    /** Adds the fields that every reply of this service contains to a refusal. Must not change any state. */
    default R completeRefusal(Q request, R refusal) {
        return refusal;
    }
}
