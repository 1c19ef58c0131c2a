package io.raftkms.signer.signing.peer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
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
    private final Served<?, ?> fallback;
    private final List<Served<?, ?>> served = new CopyOnWriteArrayList<>();

    /** @param fallback a call without a body; it also handles every request for which no service is registered yet */
    public <Q, R> PeerDispatcher(ClusterMember member, PeerCall<Q, R> fallback, PeerService<Q, R> service) {
        this.member = member;
        this.fallback = new Served<>(fallback, service);
        served.add(this.fallback);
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

    /** @param caller identified by its certificate, and admitted by the peer port */
    public CompletableFuture<byte[]> answer(MemberId caller, byte[] request) {
        for (Served<?, ?> one : served) {
            if (one.call().marker().begins(request)) {
                return one.answer(member, caller, request);
            }
        }
        return fallback.answer(member, caller, fallback.call().marker().before(new byte[0]));
    }
}
