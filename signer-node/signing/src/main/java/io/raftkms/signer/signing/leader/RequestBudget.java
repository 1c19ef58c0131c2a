package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.budget.SharedCapacity;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Limits the memory of requests that wait for an answer. A connection has only one request at a time, but a request
 * outlives its connection by up to the hold time, so a node that reconnects can pile requests up. A request over its
 * chain's budget is left unanswered, and the node asks again. Thread-safe.
 */
final class RequestBudget {
    /**
     * Lets one chain hold three of the largest requests. A request takes about four times its size in the heap, in
     * its different encodings.
     */
    static final int BYTES = 8 << 20;

    /** Covers the objects and calls of any request, and limits one chain to 256 requests. */
    static final int OVERHEAD_BYTES = 16 << 10;

    /** With {@link #OVERHEAD_BYTES}, this is the rate at which a link reads. */
    private static final Duration PER_OVERHEAD = Duration.ofMillis(4);

    private final SharedCapacity capacity = new SharedCapacity(BYTES);
    /** The result of each key's latest large request, until there is one. */
    private final Map<KeyId, CompletableFuture<SignatureResult>> latestLarge = new ConcurrentHashMap<>();

    /** Starts the work if the request's chain has room, and keeps that room until the work has a result. */
    CompletableFuture<SignatureResult> run(LeaderRequest request, Supplier<CompletableFuture<SignatureResult>> work) {
        String chain = request.key().chainId();
        int bytes = OVERHEAD_BYTES + payloadBytes(request);
        if (!capacity.take(chain, bytes)) {
            return Release.unanswered(ReasonCode.OVER_BUDGET.because(chain));
        }
        CompletableFuture<SignatureResult> result;
        try {
            result = work.get();
        } catch (RuntimeException defect) {
            capacity.release(chain, bytes);
            throw defect;
        }
        return result.whenComplete((_, _) -> capacity.release(chain, bytes));
    }

    /**
     * Like {@link #run}, but a large request starts only after its key's previous large request has a result. The
     * votes of all chains share the connections to the members, and would otherwise wait behind several megabytes.
     * Keys do not wait for each other, because a key that cannot sign keeps its turn for the whole hold time.
     *
     * @param work must end within the hold time, measured from the receipt of the request
     */
    CompletableFuture<SignatureResult> runInTurn(
            LeaderRequest request, Supplier<CompletableFuture<SignatureResult>> work) {
        if (payloadBytes(request) < OVERHEAD_BYTES) {
            return run(request, work);
        }
        return run(request, () -> {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            CompletableFuture<SignatureResult> result = turn.thenCompose(_ -> work.get());
            CompletableFuture<SignatureResult> previous = latestLarge.put(request.key(), result);
            if (previous == null) {
                turn.complete(null);
            } else {
                CompletableFuture<SignatureResult> unused = previous.whenComplete((_, _) -> turn.complete(null));
            }
            return result.whenComplete((_, _) -> latestLarge.remove(request.key(), result));
        });
    }

    /** The time to wait before the request is sent again: 256 ms for the largest, and zero for an ordinary vote. */
    static Duration resendPause(LeaderRequest request) {
        return PER_OVERHEAD.multipliedBy(payloadBytes(request) / OVERHEAD_BYTES);
    }

    private static int payloadBytes(LeaderRequest request) {
        return switch (request.request()) {
            case PrivvalRequest.SignVote sign ->
                sign.vote().extension().size()
                        + sign.vote().secondExtension().map(ByteString::size).orElse(0);
            case PrivvalRequest.SignRawBytes raw ->
                raw.rawBytes().size() + raw.uniqueId().length();
            case PrivvalRequest.SignProposal _, PrivvalRequest.PubKey _ -> 0;
        };
    }
}
