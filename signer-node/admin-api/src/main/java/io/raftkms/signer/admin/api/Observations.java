package io.raftkms.signer.admin.api;

import io.raftkms.protocol.signbytes.Step;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What one member has recently observed about a chain's way to its signatures. Times are milliseconds of that member's
 * monotonic clock, so another member can use only their distance from {@code nowMs}.
 *
 * @param completeSinceMs the member has not forgotten any request that arrived later
 */
@NullMarked
public record Observations(long nowMs, long completeSinceMs, List<Span> leader, List<Span> link, List<Asked> requests) {
    /** Of a member that has told nothing. */
    public static final Observations NONE = new Observations(0, Long.MAX_VALUE / 2, List.of(), List.of(), List.of());

    public Observations {
        leader = List.copyOf(leader);
        link = List.copyOf(link);
        requests = List.copyOf(requests);
    }

    /** Asks for the requests from a height on. */
    public record Question(String chainId, long fromHeight) {
        public Question {
            Objects.requireNonNull(chainId);
        }
    }

    /** A state, with the code of its reason, and whether it is that of a relay's link. */
    public record Condition(ObservedState state, @Nullable String code, boolean relayed) {
        public Condition {
            Objects.requireNonNull(state);
        }
    }

    /** The time for which a condition lasted. */
    public record Span(Condition condition, long fromMs, long toMs) {
        public Span {
            Objects.requireNonNull(condition);
        }
    }

    /**
     * A request for a vote or a proposal.
     *
     * @param key the hash code of the public key in hex, which tells the validators of one chain apart
     * @param block the hash code of the block's hash
     * @param stampMs the request's timestamp by the node's clock, which stays the same when the node repeats it; 0 if it has none
     * @param code why it was not signed; null if it was
     */
    public record Asked(
            int key,
            long height,
            int round,
            Step step,
            int block,
            String link,
            long stampMs,
            long arrivedMs,
            long tookMs,
            @Nullable String code,
            boolean refused) {
        public Asked {
            Objects.requireNonNull(step);
            Objects.requireNonNull(link);
        }

        public long answeredMs() {
            return arrivedMs + tookMs;
        }
    }

    /** The same observations on a clock that showed this time at {@link #nowMs}. */
    public Observations at(long ownMs) {
        long shift = ownMs - nowMs;
        UnaryOperator<Span> moved = span -> new Span(span.condition, span.fromMs + shift, span.toMs + shift);
        return new Observations(
                ownMs,
                completeSinceMs + shift,
                leader.stream().map(moved).toList(),
                link.stream().map(moved).toList(),
                requests.stream()
                        .map(one -> new Asked(
                                one.key,
                                one.height,
                                one.round,
                                one.step,
                                one.block,
                                one.link,
                                one.stampMs,
                                one.arrivedMs + shift,
                                one.tookMs,
                                one.code,
                                one.refused))
                        .toList());
    }
}
