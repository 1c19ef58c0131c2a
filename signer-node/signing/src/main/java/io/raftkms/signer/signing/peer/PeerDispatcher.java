package io.raftkms.signer.signing.peer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.peer.UnknownCallException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Answers the method {@code Status} of the peer port: finds the {@link PeerCall} by its marker, reads the request, checks
 * the caller's {@link Right}, and only then runs the service. Thread-safe.
 */
public final class PeerDispatcher {
    private record Served<Q, R>(PeerCall<Q, R> call, PeerService<Q, R> service) {
        CompletableFuture<byte[]> answer(ClusterMember called, MemberId caller, byte[] request) {
            return call.answer(called, caller, request, service);
        }
    }

    private final ClusterMember member;
    private final List<Served<?, ?>> served = new CopyOnWriteArrayList<>();

    public PeerDispatcher(ClusterMember member) {
        this.member = member;
    }

    /**
     * From now on, also answers this call.
     *
     * @throws IllegalArgumentException if a request could be mistaken for a call that is already served
     */
    public synchronized <Q, R> void serve(PeerCall<Q, R> call, PeerService<Q, R> service) {
        for (Served<?, ?> other : served) {
            if (other.call().marker().overlaps(call.marker())) {
                throw new IllegalArgumentException("the markers of the calls '" + call.name() + "' and '"
                        + other.call().name() + "' overlap");
            }
        }
        served.add(new Served<>(call, service));
    }

    /**
     * Fails with {@link UnknownCallException} if no service has the request's marker.
     *
     * @param caller identified by its certificate, and admitted by the peer port
     */
    public CompletableFuture<byte[]> answer(MemberId caller, byte[] request) {
        for (Served<?, ?> one : served) {
            if (one.call().marker().begins(request)) {
                return one.answer(member, caller, request);
            }
        }
        return CompletableFuture.failedFuture(new UnknownCallException());
    }
}
