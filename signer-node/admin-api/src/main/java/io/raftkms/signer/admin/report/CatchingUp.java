package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Whether the asked member knows too little to judge the cluster, for a few seconds after its start or after it was frozen. It
 * would take its old ledger for the present one, and its own silence for that of the others.
 */
@NullMarked
final class CatchingUp {
    /** The members report at different moments, and a healthy follower trails the leader by some votes of each key. */
    private static final int ENTRIES_PER_KEY = 10;

    private CatchingUp() {}

    static Optional<Problem> of(ClusterReport report) {
        boolean catchesUp = (isThawed(report) && missesOthers(report))
                || (isFresh(report)
                        && (isBehind(report, report.keys().size())
                                || report.assessment().evidence().stream()
                                        .filter(chain -> chain.isDefined()
                                                && chain.keys().isEmpty())
                                        .anyMatch(chain -> mayLackEnrolment(report, chain))));
        return catchesUp
                ? Optional.of(ProblemKind.MEMBER_STARTING.seen(
                        "member " + report.self() + " is catching up", "wait a few seconds"))
                : Optional.empty();
    }

    /**
     * Whether a chain without a key in the asked member's ledger may have one in the entries that the member has not applied.
     * On a busy host, the replay of the log can take longer than the member counts as young.
     */
    static boolean mayLackEnrolment(ClusterReport report, ChainEvidence chain) {
        if (!isFresh(report)) {
            // A cluster without a key also writes an entry now and then.
            return isBehind(report, report.keys().size() + 1);
        }
        // A leader becomes ready when it has applied the entries of earlier terms.
        boolean leaderReplays = report.self().equals(report.leader())
                && ChainState.NO_LEADER.word().equals(report.health().code());
        // An enrolment is a single entry, so only votes excuse a lag.
        boolean votes = report.assessment().evidence().stream().anyMatch(ChainEvidence::signs);
        return chain.signs()
                || leaderReplays
                || isBehind(report, votes ? report.keys().size() : 0);
    }

    private static boolean isFresh(ClusterReport report) {
        return isThawed(report)
                || (report.assessment().connections().isYoung(report.self()) && report.leader() != null);
    }

    private static boolean isThawed(ClusterReport report) {
        return ownPlace(report).filter(MemberPlace::thawed).isPresent();
    }

    private static Optional<MemberPlace> ownPlace(ClusterReport report) {
        return report.answering(report.self()).map(self -> self.facts().place());
    }

    private static boolean missesOthers(ClusterReport report) {
        return report.leader() == null
                || report.answering().size() < report.members().size()
                || report.answering().stream()
                        .map(member -> member.facts().follows())
                        .anyMatch(followed -> followed != null && !followed.equals(report.leader()));
    }

    /** The member's own commit index shows a lag even if the other members answer too late. */
    private static boolean isBehind(ClusterReport report, int votingKeys) {
        long tolerated = (long) ENTRIES_PER_KEY * votingKeys;
        return report.commitIndex() - report.appliedIndex() > tolerated
                || ownPlace(report)
                        .filter(own -> report.answering().stream()
                                .map(member -> member.facts().place())
                                .anyMatch(other ->
                                        other != null && other.appliedIndex() - own.appliedIndex() > tolerated))
                        .isPresent();
    }
}
