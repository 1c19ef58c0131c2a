package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Lets the copies of a request share one answer. While the leader changes, a relay gives each request to every member, and
 * they all pass it on to the new leader, whose code is still cold.
 *
 * <p>A copy equals its request in everything, including the node and its connection. It shares an answer only while that
 * answer is being made and is still awaited, so it gets nothing that this connection would not get anyway. Thread-safe.
 */
@NullMarked
final class SharedAnswers {
    private record Work(LeaderRequest request, long untilNanos, CompletableFuture<SignatureResult> answer) {}

    private final Map<KeyId, Work> latest = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    SharedAnswers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Copies that arrive at the same moment may both start the work, which is harmless. */
    CompletableFuture<SignatureResult> answer(
            LeaderRequest request, Duration remaining, Supplier<CompletableFuture<SignatureResult>> start) {
        long now = nanoTime.getAsLong();
        Work earlier = latest.get(request.key());
        // A request for raw bytes names no connection, and needs its own proof that the ledger is current.
        if (request instanceof LeaderRequest.SigningRequest
                && earlier != null
                && !earlier.answer().isDone()
                && now - earlier.untilNanos() < 0
                && earlier.request().equals(request)) {
            return earlier.answer();
        }
        Work work = new Work(request, now + remaining.toNanos(), start.get());
        latest.put(request.key(), work);
        return work.answer().whenComplete((_, _) -> latest.remove(request.key(), work));
    }
}
