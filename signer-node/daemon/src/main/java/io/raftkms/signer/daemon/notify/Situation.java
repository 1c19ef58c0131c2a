package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.Concern;
import io.raftkms.signer.admin.report.Overview;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What one report of the status means for the messages.
 *
 * @param turn how long this member lets other members without a leader go first
 * @param drill whether a site drill runs
 * @param troubles the most urgent first
 * @param chains those that should sign, by id
 * @param marks the height of each chain's mark
 */
@NullMarked
record Situation(
        Role role,
        Duration turn,
        boolean drill,
        List<Trouble> troubles,
        Map<String, ChainStatus> chains,
        Map<String, Long> marks) {

    /** Longer than a delivery and an exchange of the incidents usually take. */
    private static final Duration TURN = Duration.ofSeconds(6);

    /** Which incidents this member reports. */
    enum Role {
        /** All of them. */
        LEADER,
        /** Only that it has no leader, because it knows nothing else for sure. */
        LEADERLESS,
        /** None, but it times the problems, so that it can go on as the next leader. */
        FOLLOWER,
        /** None, and its report says nothing about the cluster. */
        UNINFORMED
    }

    /** @param hasJoined false while this member waits for the first start of its cluster, or to be added */
    static Situation of(ClusterReport report, boolean hasJoined) {
        Overview overview = report.overview();
        Map<String, ChainStatus> all = new TreeMap<>();
        report.chains().forEach(chain -> all.put(chain.chainId(), chain));
        List<Trouble> troubles = overview.problems().stream()
                .map(problem -> Trouble.of(problem, all))
                .sorted(Comparator.comparing(Trouble::concern))
                .toList();
        all.values().removeIf(chain -> !chain.chainState().expected());

        Map<String, Long> marks = new TreeMap<>();
        report.keys().forEach(key -> marks.merge(key.chainId(), key.mark().height(), Math::max));
        long before = report.answering().stream()
                .filter(member -> member.name().compareTo(report.self()) < 0)
                .count();
        boolean drill = report.answering().stream().anyMatch(member -> member.facts().drill() != null);
        Role role = overview.catchingUp() ? Role.UNINFORMED : role(report, hasJoined);
        return new Situation(role, role == Role.LEADER ? Duration.ZERO : TURN.multipliedBy(before), drill, troubles, all, marks);
    }

    private static Role role(ClusterReport report, boolean hasJoined) {
        if (report.leader() != null) {
            return report.leader().equals(report.self()) ? Role.LEADER : Role.FOLLOWER;
        }
        boolean anotherLeads = report.answering().stream()
                .anyMatch(member ->
                        !member.name().equals(report.self()) && member.facts().leads(member.name()));
        boolean silenced = report.answering(report.self())
                .map(self -> self.facts().drill())
                .filter(drill -> drill.members().contains(report.self()))
                .isPresent();
        return anotherLeads || silenced || !hasJoined ? Role.UNINFORMED : Role.LEADERLESS;
    }

    /** Whether this member is the one to report an incident of this concern. */
    boolean reports(String concern) {
        return role == Role.LEADER || (role == Role.LEADERLESS && concern.equals(Concern.NO_LEADER.word()));
    }

    boolean isDown(String chain) {
        return troubles.stream()
                .anyMatch(trouble -> trouble.severity() == Verdict.DOWN && trouble.chain().equals(chain));
    }
}
