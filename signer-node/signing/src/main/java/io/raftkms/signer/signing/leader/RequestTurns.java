package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.NodePreference.Ask;
import io.raftkms.signer.signing.leader.NodePreference.Content;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Holds a request on the leader for as long as [NodePreference] says. A request of a chain with one node passes
/// straight through. Thread-safe.
///
/// Events that end the wait:
///
/// | event                                                | the request goes on                                      |
/// |------------------------------------------------------|----------------------------------------------------------|
/// | a request for the same position did not have to wait | after that request is answered; an empty extension waits |
/// |                                                      |   on until a filled one has had its head start           |
/// | a request for a higher position arrives              | before that request, which would raise the mark past it  |
/// | the limit is over, or a yielding node's last rival   | at once                                                  |
/// |   has disconnected                                   |                                                          |
public final class RequestTurns {
    /** A request with less time left has already been held, for example during an election, and does not wait. */
    private static final Duration FRESH = HoldLimits.HOLD.minusSeconds(1);

    /** How often a yielding request checks whether it still has a reason to wait. */
    private static final Duration RECHECK = Duration.ofMillis(50);

    private final DeclaredNodes declared;
    private final OldChainGuard oldChain = new OldChainGuard();
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoTime;
    private final Map<KeyId, OfKey> keys = new HashMap<>();
    private volatile BiPredicate<String, String> connected = (_, _) -> true;

    /**
     * A connected node whose votes keep losing against those of another node.
     *
     * @param link the node's address, or {@code relay:NAME}
     * @param votesNil false if its vote extensions are empty instead
     */
    public record Yielding(String chainId, String link, boolean votesNil) {}

    private record Waiting(Ask ask, long sinceNanos, CompletableFuture<Void> turn) {}

    private record OfKey(NodePreference preference, List<Waiting> waiting) {}

    /**
     * @param timer not shut down here
     * @param nanoTime the monotonic clock of the timer
     */
    public RequestTurns(DeclaredNodes declared, ScheduledExecutorService timer, LongSupplier nanoTime) {
        this.declared = declared;
        this.timer = timer;
        this.nanoTime = nanoTime;
    }

    /**
     * Connects this class to the links, which start after it.
     *
     * @param mayBeConnected takes a chain id and a link; false if the link is known to have no node. Must return
     *     immediately
     */
    public void watchLinks(BiPredicate<String, String> mayBeConnected) {
        connected = mayBeConnected;
    }

    /** What this member has seen as the leader. It is outdated once another member leads. */
    public synchronized List<Yielding> yielding() {
        return keys.entrySet().stream()
                .flatMap(key -> key.getValue().preference().yielding().stream()
                        .map(ask -> new Yielding(key.getKey().chainId(), ask.link(), ask.content() == Content.NIL)))
                .filter(node -> connected.test(node.chainId(), node.link()))
                .distinct()
                .toList();
    }

    /**
     * Answers a request when it is its turn, unless {@link OldChainGuard} refuses it.
     *
     * @param state the key in the leader's ledger
     * @param remaining time until the caller stops waiting for the answer
     * @param answer takes what is left of that time
     */
    CompletableFuture<SignatureResult> inTurn(
            SigningRequest request,
            Supplier<Optional<KeyState>> state,
            Duration remaining,
            Function<Duration, CompletableFuture<SignatureResult>> answer) {
        Optional<String> node = declared.senderOf(request);
        if (node.isEmpty()) {
            return answer.apply(remaining);
        }
        KeyId key = request.key();
        Ask ask = new Ask(
                node.get(),
                request.validator(),
                request.connection(),
                request.reservation().at(),
                contentOf(request));
        long arrivedNanos = nanoTime.getAsLong();
        // The link stands for the node, because a node that reconnects must not count as a second one.
        boolean forBlock = ask.content() != Content.NIL && ask.at().step() != Step.PROPOSAL;
        if (state.get()
                .filter(known -> oldChain.refuses(known, ask.link(), ask.at().height(), forBlock, arrivedNanos))
                .isPresent()) {
            return Release.refused(ReasonCode.ABOVE_OLD_MARK.because(ask.at().height()));
        }
        release(key, other -> other.at().compareTo(ask.at()) < 0);
        return turnOf(key, ask, arrivedNanos, remaining.compareTo(FRESH) >= 0)
                .map(turn -> turn.thenCompose(_ -> {
                    Duration left = remaining.minusNanos(nanoTime.getAsLong() - arrivedNanos);
                    return left.isNegative() || left.isZero()
                            ? Release.unanswered(ReasonCode.NOT_COMMITTED.because("the vote waited for another node"))
                            : answer.apply(left);
                }))
                .orElseGet(() -> answer.apply(remaining)
                        .whenComplete((_, _) -> release(
                                key,
                                other -> other.at().equals(ask.at())
                                        && !(other.content() == Content.NO_EXTENSION && ask.beats(other)))));
    }

    private static Content contentOf(SigningRequest request) {
        if (!(request.request() instanceof PrivvalRequest.SignVote sign)) {
            return Content.FULL;
        }
        if (sign.vote().blockId().isNil()) {
            return Content.NIL;
        }
        boolean precommit = request.reservation().at().step() == Step.PRECOMMIT;
        return precommit && sign.vote().extension().isEmpty() ? Content.NO_EXTENSION : Content.FULL;
    }

    /** Returns empty if the request does not wait. */
    private synchronized Optional<CompletableFuture<Void>> turnOf(KeyId key, Ask ask, long nowNanos, boolean mayWait) {
        OfKey state = keys.computeIfAbsent(key, _ -> new OfKey(new NodePreference(), new ArrayList<>()));
        state.preference().record(ask, nowNanos);
        // A relay repeats a slow request through other members, and a node over a new connection. They share one wait.
        Optional<Waiting> same = state.waiting().stream()
                .filter(one -> one.ask().node().equals(ask.node())
                        && one.ask().at().equals(ask.at())
                        && one.ask().content() == ask.content())
                .findFirst();
        Waiting waiting = new Waiting(ask, nowNanos, new CompletableFuture<>());
        if (same.isPresent() || !mayWait || !waitsOn(key, waiting, nowNanos)) {
            return same.map(Waiting::turn);
        }
        state.waiting().add(waiting);
        return Optional.of(waiting.turn());
    }

    /** Schedules the next look at a request, if it has to wait any longer. */
    private boolean waitsOn(KeyId key, Waiting waiting, long nowNanos) {
        NodePreference preference = keys.get(key).preference();
        long left = preference
                .waitLeft(waiting.ask(), waiting.sinceNanos(), nowNanos, link -> connected.test(key.chainId(), link))
                .toNanos();
        if (left <= 0) {
            return false;
        }
        long pause = preference.yields(waiting.ask()) ? Math.min(left, RECHECK.toNanos()) : left;
        try {
            Future<?> unused = timer.schedule(() -> expire(key, waiting), pause, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    private void expire(KeyId key, Waiting waiting) {
        synchronized (this) {
            OfKey state = keys.get(key);
            if (!state.waiting().contains(waiting)
                    || (state.preference().yields(waiting.ask()) && waitsOn(key, waiting, nanoTime.getAsLong()))) {
                return;
            }
            state.waiting().remove(waiting);
            state.preference().waitedInVain(waiting.ask());
        }
        waiting.turn().complete(null);
    }

    /** The released requests run on this thread, so they must start outside the lock. */
    private void release(KeyId key, Predicate<Ask> isDue) {
        take(key, isDue).forEach(one -> one.turn().complete(null));
    }

    private synchronized List<Waiting> take(KeyId key, Predicate<Ask> isDue) {
        OfKey state = keys.get(key);
        if (state == null || state.waiting().isEmpty()) {
            return List.of();
        }
        List<Waiting> due = state.waiting().stream()
                .filter(one -> isDue.test(one.ask()))
                .sorted(Comparator.comparing(one -> one.ask().at()))
                .toList();
        state.waiting().removeAll(due);
        return due;
    }
}
