package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * What {@code GET /api/live} answers: the last minutes of the cluster. All times are ages, so clocks of different hosts
 * are never compared.
 *
 * @param periodMs length of the periods in which each member counts its requests
 * @param lateMs signatures that take longer count as late
 * @param leaders changes of leadership that the asked member has seen, the oldest first
 * @param blocks of the chains of which a member has read commits
 */
public record LiveReport(
        long periodMs, long lateMs, List<Member> members, List<LeaderChange> leaders, List<BlockStrip> blocks) {
    /** @param blocks joined from those of the members, which the report then leaves out */
    public static LiveReport of(List<Member> members, List<LeaderChange> leaders, List<BlockStrip> blocks) {
        return new LiveReport(
                AnswerHistory.PERIOD.toMillis(),
                AnswerHistory.LATE.toMillis(),
                members.stream()
                        .map(one -> new Member(one.name(), one.chains(), one.requests(), one.slowestMs(), List.of()))
                        .toList(),
                leaders,
                blocks);
    }

    /**
     * The requests on the links of one member.
     *
     * @param chains since the member's start; null if it did not report
     * @param requests number of requests in each period, the present period first; without the refused ones
     * @param slowestMs the slowest answer of each of these periods, 0 if there was none
     * @param blocks what this member read while it led; absent from the JSON if there are none
     */
    public record Member(
            String name,
            List<Chain> chains,
            List<Long> requests,
            List<Double> slowestMs,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<BlockStrip> blocks) {
        public Member {
            blocks = blocks == null
                    ? List.of()
                    : blocks.stream()
                            .filter(strip -> strip != null && strip.chainId() != null && strip.marks() != null)
                            .toList();
        }

        public static Member silent(String name) {
            return new Member(name, null, List.of(), List.of(), List.of());
        }

        /** False for the facts with which 0.3.1 can answer while it starts. */
        @JsonIgnore
        public boolean isComplete() {
            return name != null && chains != null && requests != null && slowestMs != null;
        }
    }

    /** Numbers of requests on one chain, as {@link AnswerHistory.Counts} defines them. */
    public record Chain(String chainId, long signed, long late, long unanswered, long refused) {
        public static Chain of(String chainId, AnswerHistory.Counts counts) {
            return new Chain(chainId, counts.signed(), counts.late(), counts.unanswered(), counts.refused());
        }
    }

    /**
     * A new leader, or the loss of one.
     *
     * @param leader null if there was none from then on
     */
    public record LeaderChange(long ageMs, long term, String leader) {}
}
