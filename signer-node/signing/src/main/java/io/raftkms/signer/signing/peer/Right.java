package io.raftkms.signer.signing.peer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import java.util.Optional;
import java.util.function.Function;

/**
 * Who may make a {@link PeerCall}, and what the others get instead of an answer.
 *
 * @param <Q> the request
 * @param <R> the reply
 */
@FunctionalInterface
public interface Right<Q, R> {
    /**
     * @param called the member that is asked; its own log says who is a voter
     * @param caller named by its certificate
     * @return the reply for a caller that may not ask this; empty if it may
     */
    Optional<R> refusal(ClusterMember called, MemberId caller, Q request);

    /** Every member that the peer port admits: listeners and witnesses too, and members that are only configured. */
    static <Q, R> Right<Q, R> anyMember() {
        return (called, caller, request) -> Optional.empty();
    }

    /** A current voter that is no witness. */
    static <Q, R> Right<Q, R> voterWithKeys(Function<MemberId, R> refusal) {
        return (called, caller, request) ->
                !caller.isWitness() && called.group().voters().contains(caller)
                        ? Optional.empty()
                        : Optional.of(refusal.apply(caller));
    }
}
