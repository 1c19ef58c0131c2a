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

    /** Adds to a refusal what every reply of this service contains. Must change no state. */
    default R completeRefusal(Q request, R refusal) {
        return refusal;
    }
}
