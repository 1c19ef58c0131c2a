package io.raftkms.consensus.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.peer.PeerHandler;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Answers {@code Sign} calls and empty status calls with the caller and the request. Never answers a status call with a
 * text, but keeps its future for the test.
 */
final class EchoHandler implements PeerHandler {
    /** Fingerprints of the keys of relays that may connect, whatever their name. */
    final Set<String> admitted = ConcurrentHashMap.newKeySet();

    final List<CompletableFuture<byte[]>> unanswered = new CopyOnWriteArrayList<>();
    final List<Duration> deadlines = new CopyOnWriteArrayList<>();
    final List<String> refusals = new CopyOnWriteArrayList<>();

    /** The answer to an empty status call. */
    volatile CompletableFuture<byte[]> facts = CompletableFuture.completedFuture(new byte[0]);

    @Override
    public CompletableFuture<byte[]> sign(MemberId caller, byte[] request, Duration deadline) {
        deadlines.add(deadline);
        String answer = caller + " " + new String(request, StandardCharsets.UTF_8);
        return CompletableFuture.completedFuture(answer.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public CompletableFuture<byte[]> status(MemberId caller, byte[] request, Duration deadline) {
        if (request.length == 0) {
            return facts.copy();
        }
        CompletableFuture<byte[]> never = new CompletableFuture<>();
        unanswered.add(never);
        return never;
    }

    @Override
    public void refused(MessageCode fault, String detail) {
        refusals.add(fault.name() + " " + detail);
    }

    @Override
    public boolean admitsRelay(RelayIdentity relay) {
        return admitted.contains(relay.fingerprint());
    }

    /** Answers with the name and the chains that the peer port has read from the certificate. */
    @Override
    public CompletableFuture<byte[]> statusForRelay(RelayCaller relay, byte[] request, Duration deadline) {
        String seen = relay.identity().name() + relay.identity().chains();
        return CompletableFuture.completedFuture(seen.getBytes(StandardCharsets.UTF_8));
    }
}
