package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive blocks that were missed for one cause, a lost proposal, or heights that nobody saw. The JSON form is final:
 * fields may be added, but never changed or removed.
 *
 * @param kind {@link #BLOCK}, {@link #PROPOSAL} or {@link #NOT_SEEN}
 * @param time of the first block by the chain's clock, RFC 3339
 * @param cause the word of a {@link MissCause}
 * @param reasons the words of the {@link MissReason}s, in the order in which they occurred
 * @param code why a request was refused or left unanswered, or why the link failed
 * @param part who was slow or failed, such as {@code member b} or {@code relay val-1}; absent if that is unknown
 * @param seen absent if it was left out to save space
 */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Miss(
        String kind,
        long from,
        long to,
        @Nullable String time,
        String cause,
        List<String> reasons,
        @Nullable String code,
        @Nullable String part,
        @Nullable Seen seen) {
    public static final String BLOCK = "block";
    public static final String PROPOSAL = "proposal";
    public static final String NOT_SEEN = "not_seen";

    private static final List<String> WITHOUT_PART = Stream.of(
                    MissReason.NO_LEADER,
                    MissReason.REFUSED,
                    MissReason.CATCHING_UP,
                    MissReason.NODE_UNREACHABLE,
                    MissReason.NOT_OBSERVED)
            .map(MissReason::word)
            .toList();

    public Miss {
        Objects.requireNonNull(kind);
        Objects.requireNonNull(cause);
        reasons = List.copyOf(reasons);
    }

    /** Without a part. */
    public Miss(
            String kind,
            long from,
            long to,
            @Nullable String time,
            String cause,
            List<String> reasons,
            @Nullable String code,
            @Nullable Seen seen) {
        this(kind, from, to, time, cause, reasons, code, null, seen);
    }

    /**
     * Which parts were connected when the signature for the first block was due, and the requests at its height. Null means
     * unknown, or that there is no relay.
     */
    public record Seen(
            @Nullable Boolean node,
            @Nullable Boolean relay,
            @Nullable Boolean leader,
            List<Request> requests) {
        public Seen {
            requests = List.copyOf(requests);
        }
    }

    /**
     * One request, as the process with the link received it.
     *
     * @param arrivedMs counted from the moment at which this block's precommit was due
     * @param delayedMs the time between the relay and the member, there and back; 0 if it was not measured
     * @param tookMs the time in the cluster
     * @param answer {@code signed}, or the code of the reason why it was not
     */
    public record Request(
            String step, int round, String link, long arrivedMs, long delayedMs, long tookMs, String answer) {}

    public static Miss notSeen(long from, long to) {
        return new Miss(
                NOT_SEEN, from, to, null, MissCause.UNKNOWN.word(), List.of(MissReason.NOT_READ.word()), null, null);
    }

    /** Whether both belong in one row. Each refusal has a row of its own. */
    public boolean continues(Miss before) {
        return kind.equals(before.kind)
                && from == before.to + 1
                && cause.equals(before.cause)
                && (Objects.equals(code, before.code) || !(isRefusal() || before.isRefusal()));
    }

    private boolean isRefusal() {
        return reasons.contains(MissReason.REFUSED.word());
    }

    /** Joins this miss with one that {@link #continues} it. */
    public Miss plus(Miss next) {
        List<String> all = Stream.concat(reasons.stream(), next.reasons.stream())
                .distinct()
                .toList();
        String firstPart = part == null ? next.part : part;
        return new Miss(kind, from, next.to, time, cause, all, code == null ? next.code : code, firstPart, seen);
    }

    /** The part within these heights, if there is one. */
    public Optional<Miss> within(long lowest, long highest) {
        boolean keepsFirst = from >= lowest;
        return Optional.of(new Miss(
                        kind,
                        Math.max(from, lowest),
                        Math.min(to, highest),
                        keepsFirst ? time : null,
                        cause,
                        reasons,
                        code,
                        part,
                        keepsFirst ? seen : null))
                .filter(rest -> rest.from <= rest.to);
    }

    public Miss withoutDetails() {
        return new Miss(kind, from, to, time, cause, reasons, code, part, null);
    }

    public String heights() {
        return from == to ? String.valueOf(from) : from + " to " + to;
    }

    /** The reasons, the part and the code, for people. */
    public String explanation() {
        // A joined row keeps its first part.
        String ofPart = reasons.stream()
                .min(Comparator.comparing(WITHOUT_PART::contains))
                .orElse("");
        return reasons.stream()
                        .map(word -> MissReason.textOf(word)
                                + (part != null && word.equals(ofPart) ? " (" + part + ")" : ""))
                        .collect(Collectors.joining("; "))
                + (code == null ? "" : " [" + code + "]");
    }
}
