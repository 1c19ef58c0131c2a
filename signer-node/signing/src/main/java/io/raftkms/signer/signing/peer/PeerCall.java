package io.raftkms.signer.signing.peer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * One kind of call between members, sent through the {@code Status} method of the peer port. The request is the marker
 * followed by the body. A member that does not serve the call replies with an error. Version 0.3.1 replies with
 * its status facts instead, so the reply codec must handle that case.
 *
 * @param name for tests and messages; it is not sent
 * @param request the codec of the body
 * @param right who may call
 * @param unreadable the reply to a body that the codec cannot read; null if the codec reads every body
 */
public record PeerCall<Q, R>(
        String name, Marker marker, Codec<Q> request, Codec<R> reply, Right<Q, R> right, R unreadable) {
    /**
     * Asks another member.
     *
     * @return fails as {@link ClusterMember#callStatus} does, or with {@link UnreadableException}
     */
    public CompletableFuture<R> ask(ClusterMember from, MemberId to, Q question, Duration deadline) {
        return from.callStatus(to, marker.before(request.write(question)), deadline)
                .thenApply(reply::read);
    }

    /**
     * Calls this member's own service without using the network. The same permission check applies as for any other
     * member.
     */
    public CompletableFuture<R> askSelf(ClusterMember member, Q question, PeerService<Q, R> service) {
        return guarded(member, member.self(), question, service);
    }

    /** Answers a request that begins with this call's marker. */
    CompletableFuture<byte[]> answer(ClusterMember called, MemberId caller, byte[] message, PeerService<Q, R> service) {
        Q question;
        try {
            question = request.read(marker.bodyOf(message));
        } catch (UnreadableException _) {
            return CompletableFuture.completedFuture(reply.write(unreadable));
        }
        return guarded(called, caller, question, service).thenApply(reply::write);
    }

    private CompletableFuture<R> guarded(ClusterMember called, MemberId caller, Q question, PeerService<Q, R> service) {
        return right.refusal(called, caller, question)
                .map(refusal -> CompletableFuture.completedFuture(service.completeRefusal(question, refusal)))
                .orElseGet(() -> service.answer(caller, question));
    }
}
