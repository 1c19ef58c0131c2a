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
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What one report of the status means for the messages.
 *
 * @param turn how long this member lets other members without a leader go first
 * @param drill whether a site drill runs
 * @param troubles the most urgent first
 * @param chains those that should sign, by id
 * @param judged the chains of which the leader has read enough blocks to notice scattered misses
 * @param marks the height of each chain's mark
 */
@NullMarked
record Situation(
        Role role,
        Duration turn,
        boolean drill,
        List<Trouble> troubles,
        Map<String, ChainStatus> chains,
        Set<String> judged,
        Map<String, Long> marks) {

    /** Longer than a delivery and an exchange of the incidents usually take. */
    private static final Duration TURN = Duration.ofSeconds(6);

    /** Which incidents this member reports. */
    enum Role {
        /** All of them. If the leader has no target, the first member with one stands in. */
        LEADER,
        /** Only that it has no leader, because it knows nothing else for sure. */
        LEADERLESS,
        /** None, but it times the problems, so that it can go on as the next leader. */
        FOLLOWER,
        /** None, and its report says nothing about the cluster. */
        UNINFORMED
    }

    /**
     * @param hasJoined false while this member waits for the first start of its cluster, or to be added
     * @param withoutTargets the other members that are known to have no target
     */
    static Situation of(ClusterReport report, boolean hasJoined, Set<String> withoutTargets) {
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
        boolean drill =
                report.answering().stream().anyMatch(member -> member.facts().drill() != null);
        Role role = overview.catchingUp() ? Role.UNINFORMED : role(report, hasJoined, withoutTargets);
        return new Situation(
                role,
                role == Role.LEADER ? Duration.ZERO : TURN.multipliedBy(before),
                drill,
                troubles,
                all,
                report.assessment().withJudgedBlocks(),
                marks);
    }

    private static Role role(ClusterReport report, boolean hasJoined, Set<String> withoutTargets) {
        if (report.leader() != null) {
            // Otherwise a new member without notify.toml would silence the cluster as soon as it leads.
            boolean standsIn = withoutTargets.contains(report.leader())
                    && report.answering().stream()
                            .map(ClusterReport.Member::name)
                            .noneMatch(name -> name.compareTo(report.self()) < 0 && !withoutTargets.contains(name));
            return report.leader().equals(report.self()) || standsIn ? Role.LEADER : Role.FOLLOWER;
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
                .anyMatch(trouble ->
                        trouble.severity() == Verdict.DOWN && trouble.chain().equals(chain));
    }
}
