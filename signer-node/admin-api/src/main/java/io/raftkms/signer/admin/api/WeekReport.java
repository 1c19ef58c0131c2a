package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The last week of all chains, for {@code raftkms chain missed} and the web UI. The JSON form is final: fields may be added,
 * but never changed or removed.
 *
 * @param since when the first period begins, RFC 3339
 * @param periodMs the length of a period; the last period contains the present
 * @param incidents the newest first. Together they have every missed block and lost proposal of the chains
 * @param unreachable the members whose records are not fully included
 */
@NullMarked
public record WeekReport(
        String since, long periodMs, List<Chain> chains, List<Incident> incidents, List<String> unreachable) {
    /**
     * @param since the time of the chain's first recorded block in this week; null if there is none, so that the counts say
     *     nothing
     * @param notSeen blocks within the record that no member has read
     */
    public record Chain(
            String chainId,
            RecordState record,
            @Nullable String since,
            long voted,
            long missed,
            long proposals,
            long notSeen,
            Periods periods) {}

    /**
     * Numbers of blocks for each period, the oldest first.
     *
     * @param takeover how many of the missed blocks a takeover has cost
     */
    public record Periods(
            List<Long> voted, List<Long> missed, List<Long> outside, List<Long> notSeen, List<Long> takeover) {}

    /**
     * One fault with all that it cost.
     *
     * @param time when it began by the chains' clocks, RFC 3339
     * @param ongoing whether it includes the newest recorded block of a chain whose record still grows
     * @param scattered whether this is the sum of one day's small, separate losses with one cause
     * @param blocks how many were missed
     * @param proposals how many were lost
     * @param notSeen above 0 if this is a gap in the record, so that the losses are unknown
     * @param cause the word of the {@link MissCause} of most losses
     * @param causes the number of missed blocks for each cause
     * @param reasons the words of the main cause's {@link MissReason}s, the costliest first
     * @param explanation for people
     * @param chains the worst first
     */
    public record Incident(
            String time,
            long durationMs,
            boolean ongoing,
            boolean scattered,
            long blocks,
            long proposals,
            long notSeen,
            String cause,
            Map<String, Long> causes,
            List<String> reasons,
            @Nullable String code,
            @Nullable String part,
            String explanation,
            List<Loss> chains) {}

    /**
     * One chain's share of an incident, between two heights. {@code time}, {@code durationMs} and {@code ongoing} are its own.
     *
     * @param cause that of most of this chain's losses; absent if it is the incident's
     * @param explanation of this chain's losses alone; absent if it is the incident's
     */
    public record Loss(
            String chainId,
            long from,
            long to,
            long blocks,
            long proposals,
            long notSeen,
            String time,
            long durationMs,
            boolean ongoing,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String cause,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String explanation) {}
}
