package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberPlace;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether this member is back in service, so that an update or an eviction may stop the next member. The cluster
 * must be healthy, this member's keys and shares must work, and the member must have caught up once since its start. The
 * state of a single chain does not count.
 */
@NullMarked
final class MemberHealth {
    /** The log index to reach. Under load, a follower always trails the newest index, so the goal does not advance. */
    private long goal = Long.MAX_VALUE;

    /** Returns why the member that made the report is not in service, or empty if it is. */
    synchronized Optional<String> fault(ClusterReport report) {
        if (!report.health().healthy()) {
            return report.health().fault().map(Problem::cause);
        }
        String member = "member " + report.self();
        if (report.keyGaps().cannotSign().contains(report.self())) {
            return Optional.of(member + " cannot sign: it lacks a working key or a matching share");
        }
        if (goal == Long.MAX_VALUE) {
            if (report.answering(report.leader()).isEmpty()) {
                return Optional.of(member + " may be behind: the leader has not reported its progress");
            }
            goal = newestIndex(report);
        }
        return report.appliedIndex() >= goal
                ? Optional.empty()
                : Optional.of(
                        member + " is behind: it has applied " + report.appliedIndex() + " of " + goal + " entries");
    }

    private static long newestIndex(ClusterReport report) {
        return report.answering().stream()
                .map(member -> member.facts().place())
                .filter(Objects::nonNull)
                .mapToLong(MemberPlace::appliedIndex)
                .max()
                .orElse(0);
    }
}
