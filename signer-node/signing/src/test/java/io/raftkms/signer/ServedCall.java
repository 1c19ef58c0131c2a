package io.raftkms.signer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.signing.peer.PeerCall;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import io.raftkms.signer.signing.peer.PeerService;
import java.util.concurrent.CompletableFuture;

/** Passes bytes to a service as the peer port does: through the dispatcher, which checks the caller's right. */
public final class ServedCall {
    private ServedCall() {}

    public static <Q, R> CompletableFuture<byte[]> answer(
            ClusterMember called, PeerCall<Q, R> call, PeerService<Q, R> service, MemberId caller, byte[] request) {
        PeerDispatcher dispatcher = new PeerDispatcher(called);
        dispatcher.serve(call, service);
        return dispatcher.answer(caller, request);
    }
}
