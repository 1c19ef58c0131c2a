package io.raftkms.signer.signing.link;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.ClusterSignatureService;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.ForwardCodec;
import io.raftkms.signer.signing.leader.ForwardFormatException;
import io.raftkms.signer.signing.leader.LeaderRequest;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.leader.SignatureService;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkSettings.RelayCopy;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Answers the requests that relays send to this member, as if they had come over a link of its own that is named after
 * the relay. The relay checks its node's requests, but is not trusted: everything is checked again. The first matching
 * row applies.
 *
 * <pre>
 * request                                        answer
 * not well-formed                                none
 * the relay is revoked, or not admitted          refused by this member
 * it may not ask for the chain                   refused by this member
 * this member does not have the key on the chain refused by this member; another member may have it
 * queries a rotation state                       the state, after checking the chain
 * this member is shutting down                   none, at once
 * any other                                      the answer from {@link ClusterSignatureService}
 * </pre>
 */
public final class RelayedRequests {
    /** A relay's hold, less a margin for the request's travel time, which this member cannot measure. */
    private static final Duration RELAY_STILL_WAITS = HoldLimits.HOLD.minusMillis(500);

    private final SignatureService signatures;
    private final RelayRights rights;
    private final Predicate<KeyId> hasKey;
    private final List<LinkEvents> events;
    private final LongSupplier nanoTime;
    private final Set<CompletableFuture<byte[]>> outstanding = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    /**
     * @param hasKey whether this member's configuration has a key on a chain
     * @param events listeners that receive the outcome of every request
     * @param nanoTime the monotonic clock of the signature service
     */
    public RelayedRequests(
            SignatureService signatures,
            RelayRights rights,
            Predicate<KeyId> hasKey,
            List<LinkEvents> events,
            LongSupplier nanoTime) {
        this.signatures = signatures;
        this.rights = rights;
        this.hasKey = hasKey;
        this.events = List.copyOf(events);
        this.nanoTime = nanoTime;
    }

    /**
     * Answers one request; the result is the reply of the peer call.
     *
     * @param deadline the remainder of the relay's hold time
     */
    public CompletableFuture<byte[]> sign(RelayCaller caller, byte[] bytes, Duration deadline) {
        RelayIdentity relay = caller.identity();
        LeaderRequest request;
        RelayCopy copy;
        try {
            Optional<KeyId> next = ForwardCodec.decodeRotationQuestion(bytes);
            if (next.isPresent()) {
                return followRotation(relay, next.get());
            }
            request = ForwardCodec.decodeRequest(bytes);
            copy = new RelayCopy(caller.address(), ForwardCodec.decodeRelayInstance(bytes), request.validator());
        } catch (ForwardFormatException e) {
            return reply(
                    new Unanswered(ReasonCode.BAD_PEER_MESSAGE.because("the request is not valid: " + e.getMessage())));
        }
        Optional<Reason> refusal = whyBarred(relay).or(() -> whyNotFor(relay, request.key()));
        if (refusal.isPresent()) {
            return reply(Refused.byMember(refusal.get()));
        }
        // The node has been waiting since the relay received the request, perhaps for another member.
        long waited = Math.max(0, HoldLimits.HOLD.minus(deadline).toNanos());
        long receivedNanos = nanoTime.getAsLong() - waited;
        LinkId link = new LinkId(request.key().chainId(), RelayIdentity.commonName(relay.name()), Optional.of(copy));
        long connection = switch (request) {
            case SigningRequest signing -> signing.connection();
            case LeaderRequest.RawBytesRequest _ -> 0;
        };
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        outstanding.add(reply);
        CompletableFuture<Duration> relayWaited = reply.handle((_, _) -> {
            outstanding.remove(reply);
            return Duration.ofNanos(nanoTime.getAsLong() - receivedNanos);
        });
        if (stopping) {
            reply.complete(ForwardCodec.encode(
                    new Unanswered(ReasonCode.MEMBERS_UNREACHABLE.because(": the member is shutting down"))));
            return reply;
        }
        signatures
                .sign(link.validator(), connection, request.key().publicKey(), request.request(), receivedNanos)
                // A request can be held for seconds, and the relay may have been revoked meanwhile.
                .thenApply(result ->
                        whyBarred(relay).<SignatureResult>map(Refused::byMember).orElse(result))
                .thenAccept(result -> {
                    Duration took = Duration.ofNanos(nanoTime.getAsLong() - receivedNanos);
                    if (result instanceof Signed signed) {
                        events.forEach(one -> one.signed(link, request.key(), request.request(), signed, took));
                    }
                    boolean awaited = reply.complete(ForwardCodec.encode(result));
                    // A relay that cancels early has its answer from another member.
                    boolean spare = !awaited && isWithinHold(relayWaited.getNow(took));
                    if (!(spare && result instanceof Unanswered)) {
                        report(link, request.request(), result, awaited, took);
                    }
                });
        return reply;
    }

    /**
     * Sends the relays to other members from now on. The peer port closes last, and until then a request would wait for
     * parts that no longer run.
     *
     * @return completes when no relay waits for this member, or at the drain limit
     */
    public CompletableFuture<Void> stop() {
        stopping = true;
        return CompletableFuture.allOf(outstanding.toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null)
                .completeOnTimeout(null, FailoverBudget.DRAIN.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Whether a relay that has waited this long still tries to get an answer. */
    public static boolean isWithinHold(Duration waited) {
        return waited.compareTo(RELAY_STILL_WAITS) < 0;
    }

    private CompletableFuture<byte[]> followRotation(RelayIdentity relay, KeyId next) {
        return whyBarred(relay)
                .or(() -> whyNotFor(relay, next))
                .map(refusal -> reply(Refused.byMember(refusal)))
                .orElseGet(() -> signatures.followRotation(next).thenApply(ForwardCodec::encode));
    }

    private Optional<Reason> whyBarred(RelayIdentity relay) {
        return rights.whyBarred(relay).map(ReasonCode.RELAY_REVOKED::because);
    }

    /** Creates the reason for refusing a chain to a relay that is otherwise accepted. */
    public static Reason notAllowed(RelayIdentity relay, String chainId) {
        return relay.selfSigned()
                ? ReasonCode.RELAY_REVOKED.because(
                        "the cluster has no definition of chain " + chainId + " that lists relay " + relay.name())
                : ReasonCode.RELAY_LACKS_CHAIN.because(relay.name(), chainId);
    }

    private Optional<Reason> whyNotFor(RelayIdentity relay, KeyId key) {
        if (!rights.mayAsk(relay, key.chainId())) {
            return Optional.of(notAllowed(relay, key.chainId()));
        }
        return hasKey.test(key)
                ? Optional.empty()
                : Optional.of(ReasonCode.KEY_NOT_CONFIGURED.because("this key", key.chainId()));
    }

    /** @param awaited false if the relay already has its answer from another member, has given up, or has exited */
    private void report(LinkId link, PrivvalRequest request, SignatureResult result, boolean awaited, Duration took) {
        record Ending(RequestOutcome outcome, Optional<Reason> why) {}
        Ending ending = switch (result) {
            case Signed _, Refused _
            when !awaited ->
                new Ending(RequestOutcome.DROPPED, Optional.of(ReasonCode.NOT_AWAITED.because("the relay")));
            case Signed _ -> new Ending(RequestOutcome.SIGNED, Optional.empty());
            case Refused refused -> new Ending(RequestOutcome.REFUSED, Optional.of(refused.reason()));
            case Unanswered(Reason reason) -> new Ending(RequestOutcome.SILENT, Optional.of(reason));
        };
        events.forEach(one -> one.answered(link, request, ending.outcome(), ending.why(), took));
    }

    private static CompletableFuture<byte[]> reply(SignatureResult result) {
        return CompletableFuture.completedFuture(ForwardCodec.encode(result));
    }
}
