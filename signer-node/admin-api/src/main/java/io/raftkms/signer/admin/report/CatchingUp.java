package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Verdict;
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
        Optional<MemberPlace> own =
                report.answering(report.self()).map(self -> self.facts().place());
        boolean thawed = own.filter(MemberPlace::thawed).isPresent();
        boolean young = report.assessment().connections().isYoung(report.self()) && report.leader() != null;
        boolean catchesUp = (thawed && missesOthers(report))
                || ((thawed || young)
                        && own.filter(place -> isBehind(place, report)).isPresent());
        return catchesUp
                ? Optional.of(ProblemKind.MEMBER_STARTING
                        .seen("member " + report.self() + " is catching up", "wait a few seconds")
                        .as(report.leader() == null ? Verdict.DOWN : Verdict.DEGRADED))
                : Optional.empty();
    }

    private static boolean missesOthers(ClusterReport report) {
        return report.leader() == null
                || report.answering().size() < report.members().size()
                || report.answering().stream()
                        .map(member -> member.facts().follows())
                        .anyMatch(followed -> followed != null && !followed.equals(report.leader()));
    }

    private static boolean isBehind(MemberPlace own, ClusterReport report) {
        long tolerated =
                own.appliedIndex() + (long) ENTRIES_PER_KEY * report.keys().size();
        return report.answering().stream()
                .map(member -> member.facts().place())
                .anyMatch(other -> other != null && other.appliedIndex() > tolerated);
    }
}
