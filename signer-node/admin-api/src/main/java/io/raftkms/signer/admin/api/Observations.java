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
 * @param by the member, as in {@link Asked#by}
 * @param completeSinceMs the member has not forgotten any request that arrived later
 */
@NullMarked
public record Observations(
        @Nullable String by,
        long nowMs,
        long completeSinceMs,
        List<Span> leader,
        List<Span> link,
        List<Asked> requests,
        List<Delay> delays) {
    /** Of a member that has told nothing. */
    public static final Observations NONE =
            new Observations(null, 0, Long.MAX_VALUE / 2, List.of(), List.of(), List.of(), List.of());

    public Observations {
        leader = List.copyOf(leader);
        link = List.copyOf(link);
        requests = List.copyOf(requests);
        delays = delays == null ? List.of() : List.copyOf(delays);
    }

    /**
     * Asks for the requests from a height on.
     *
     * @param knownMs the caller has the requests of this last time
     */
    public record Question(String chainId, long fromHeight, long knownMs) {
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
     * A request for a vote or a proposal, as one relay or member has measured it.
     *
     * @param id the same in every copy and every later state of this measurement
     * @param by who has measured, such as {@code relay val-1} or {@code member a}
     * @param key the hash code of the public key in hex, which tells the validators of one chain apart
     * @param block the hash code of a proposed block's hash
     * @param node the node's address if its relay has measured; otherwise null
     * @param connection identifies the node's connection
     * @param code why it was not signed; null if it was
     */
    public record Asked(
            long id,
            @Nullable String by,
            int key,
            long height,
            int round,
            Step step,
            int block,
            String link,
            @Nullable String node,
            long connection,
            long arrivedMs,
            long tookMs,
            @Nullable String code,
            boolean refused) {
        /** The code of a request that has no answer yet. */
        public static final String WAITING = "waiting";

        public Asked {
            Objects.requireNonNull(step);
            Objects.requireNonNull(link);
        }

        public long answeredMs() {
            return arrivedMs + tookMs;
        }

        /** Of two states of one measurement, the later one. */
        public Asked orLater(Asked other) {
            return WAITING.equals(other.code) && (!WAITING.equals(code) || other.tookMs < tookMs) ? this : other;
        }

        public Asked until(long ms, @Nullable String why, boolean isRefusal) {
            return new Asked(
                    id,
                    by,
                    key,
                    height,
                    round,
                    step,
                    block,
                    link,
                    node,
                    connection,
                    arrivedMs,
                    ms - arrivedMs,
                    why,
                    isRefusal);
        }

        /** The same request on another clock. Its texts are interned, because a member keeps thousands of copies. */
        public Asked shifted(long ms) {
            return new Asked(
                    id,
                    by == null ? null : by.intern(),
                    key,
                    height,
                    round,
                    step,
                    block,
                    link.intern(),
                    node == null ? null : node.intern(),
                    connection,
                    arrivedMs + ms,
                    tookMs,
                    code,
                    refused);
        }
    }

    /**
     * A time in which a process did not run, or in which one of its parts was slow.
     *
     * @param chainId empty if it concerns all chains
     * @param reason the word of a {@link MissReason}
     */
    public record Delay(String by, String chainId, String reason, long fromMs, long toMs) {
        public Delay {
            Objects.requireNonNull(by);
            Objects.requireNonNull(chainId);
            Objects.requireNonNull(reason);
        }

        public Delay shifted(long ms) {
            return new Delay(by.intern(), chainId.intern(), reason.intern(), fromMs + ms, toMs + ms);
        }
    }

    /** The same observations on a clock that showed this time at {@link #nowMs}. */
    public Observations at(long ownMs) {
        long shift = ownMs - nowMs;
        UnaryOperator<Span> moved = span -> new Span(span.condition, span.fromMs + shift, span.toMs + shift);
        return new Observations(
                by,
                ownMs,
                completeSinceMs + shift,
                leader.stream().map(moved).toList(),
                link.stream().map(moved).toList(),
                requests.stream().map(one -> one.shifted(shift)).toList(),
                delays.stream().map(one -> one.shifted(shift)).toList());
    }
}
