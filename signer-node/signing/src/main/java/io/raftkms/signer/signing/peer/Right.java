package io.raftkms.signer.signing.peer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import java.util.Optional;
import java.util.function.Function;

/**
 * Determines who may make a {@link PeerCall}, and the refusal that other callers receive.
 *
 * @param <Q> the request
 * @param <R> the reply
 */
@FunctionalInterface
public interface Right<Q, R> {
    /**
     * @param called the member that receives the call; its own log determines who is a voter
     * @param caller identified by its certificate
     * @return the reply for a caller that may not ask this; empty if it may
     */
    Optional<R> refusal(ClusterMember called, MemberId caller, Q request);

    /**
     * Allows every member that the peer port admits, including listeners, witnesses, and members that exist only in the
     * configuration.
     */
    static <Q, R> Right<Q, R> anyMember() {
        return (_, _, _) -> Optional.empty();
    }

    /** Allows only current voters that are not witnesses. */
    static <Q, R> Right<Q, R> voterWithKeys(Function<MemberId, R> refusal) {
        return (called, caller, _) ->
                !caller.isWitness() && called.group().voters().contains(caller)
                        ? Optional.empty()
                        : Optional.of(refusal.apply(caller));
    }
}
