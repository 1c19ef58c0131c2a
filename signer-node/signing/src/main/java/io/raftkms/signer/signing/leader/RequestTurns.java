package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.NodePreference.Ask;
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

/**
 * Holds a request on the leader for as long as {@link NodePreference} says. A request of a chain with one node passes
 * straight through. Thread-safe.
 *
 * <table>
 *   <caption>Events that end the wait</caption>
 *   <tr><td>a request for the same position did not have to wait<td>after that request is answered
 *   <tr><td>a request for a higher position arrives<td>before that request, which would raise the mark past it
 *   <tr><td>the limit is over<td>at once
 * </table>
 */
public final class RequestTurns {
    /** A request with less time left has already been held, for example during an election, and does not wait. */
    private static final Duration FRESH = HoldLimits.HOLD.minusSeconds(1);

    private final DeclaredNodes declared;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoTime;
    private final Map<KeyId, OfKey> keys = new HashMap<>();
    private volatile BiPredicate<String, String> connected = (chainId, link) -> true;

    private record Waiting(Ask ask, CompletableFuture<Void> turn) {}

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

    /**
     * Answers a request when it is its turn.
     *
     * @param remaining time until the caller stops waiting for the answer
     * @param answer takes what is left of that time
     */
    CompletableFuture<SignatureResult> inTurn(
            SigningRequest request, Duration remaining, Function<Duration, CompletableFuture<SignatureResult>> answer) {
        Optional<String> node = declared.senderOf(request);
        if (node.isEmpty()) {
            return answer.apply(remaining);
        }
        KeyId key = request.key();
        boolean nil = request.request() instanceof PrivvalRequest.SignVote sign
                && sign.vote().blockId().isNil();
        Ask ask = new Ask(
                node.get(),
                request.validator(),
                request.connection(),
                request.reservation().at(),
                nil);
        long arrivedNanos = nanoTime.getAsLong();
        release(key, other -> other.at().compareTo(ask.at()) < 0);
        return turnOf(key, ask, arrivedNanos, remaining.compareTo(FRESH) >= 0)
                .map(turn -> turn.thenCompose(
                        begun -> answer.apply(remaining.minusNanos(nanoTime.getAsLong() - arrivedNanos))))
                .orElseGet(() -> answer.apply(remaining)
                        .whenComplete((result, failure) ->
                                release(key, other -> other.at().equals(ask.at()))));
    }

    /** Returns empty if the request does not wait. */
    private synchronized Optional<CompletableFuture<Void>> turnOf(KeyId key, Ask ask, long nowNanos, boolean mayWait) {
        OfKey state = keys.computeIfAbsent(key, first -> new OfKey(new NodePreference(), new ArrayList<>()));
        Duration limit = state.preference().asked(ask, nowNanos, link -> connected.test(key.chainId(), link));
        // A relay repeats a slow request through other members. The copies share one wait.
        Optional<Waiting> same =
                state.waiting().stream().filter(one -> one.ask().equals(ask)).findFirst();
        if (same.isPresent() || limit.isZero() || !mayWait) {
            return same.map(Waiting::turn);
        }
        Waiting waiting = new Waiting(ask, new CompletableFuture<>());
        try {
            Future<?> unused = timer.schedule(() -> expire(key, waiting), limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closing) {
            return Optional.empty();
        }
        state.waiting().add(waiting);
        return Optional.of(waiting.turn());
    }

    private void expire(KeyId key, Waiting waiting) {
        synchronized (this) {
            OfKey state = keys.get(key);
            if (state.waiting().remove(waiting)) {
                state.preference().waitedInVain(waiting.ask());
            }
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
