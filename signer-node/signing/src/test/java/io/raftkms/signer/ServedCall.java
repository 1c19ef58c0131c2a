package io.raftkms.signer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.signing.peer.Codec;
import io.raftkms.signer.signing.peer.Marker;
import io.raftkms.signer.signing.peer.PeerCall;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import io.raftkms.signer.signing.peer.PeerService;
import io.raftkms.signer.signing.peer.Right;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** Passes bytes to a service as the peer port does: through the dispatcher, which checks the caller's right. */
public final class ServedCall {
    /** The answer to a request that lacks the call's marker. */
    public static final String FALLBACK = "fallback";

    private static final Codec<String> TEXT = new Codec<>(
            text -> text.getBytes(StandardCharsets.UTF_8), bytes -> new String(bytes, StandardCharsets.UTF_8));
    private static final PeerCall<String, String> OTHER =
            new PeerCall<>("other", Marker.alone(""), TEXT, TEXT, Right.anyMember(), null);

    private ServedCall() {}

    public static <Q, R> CompletableFuture<byte[]> answer(
            ClusterMember called, PeerCall<Q, R> call, PeerService<Q, R> service, MemberId caller, byte[] request) {
        PeerDispatcher dispatcher =
                new PeerDispatcher(called, OTHER, (from, nothing) -> CompletableFuture.completedFuture(FALLBACK));
        dispatcher.serve(call, service);
        return dispatcher.answer(caller, request);
    }
}
