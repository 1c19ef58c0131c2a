package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.reach.Diagnoses;
import java.util.Optional;

/// What to do about a member that does not answer.
///
/// The first row that applies:
///
/// | if                                  | advice                                           |
/// |-------------------------------------|--------------------------------------------------|
/// | the number of voters is odd, or the | cure the connection                              |
/// |   last change was not an addition   |                                                  |
/// | the added member has never heard it | repeat the replacement                           |
/// | otherwise                           | cure the connection; the replacement is optional |
record SilentMember(ClusterReport report, ClusterReport.Member member) {
    Problem why() {
        Connections connections = report.assessment().connections();
        Diagnoses seen = connections.to(member);
        String silence = "no answer from " + member.address() + (seen.isEmpty() ? "" : "; " + seen.sentence());
        Advice start = seen.isEmpty() ? connections.loadFirst(cure(seen)) : cure(seen);
        Optional<ClusterReport.Member> added = report.answering().stream()
                .filter(one -> one.facts().arrival() != null)
                .filter(_ -> !member.listener() && report.voters().size() % 2 == 0)
                .findFirst();
        if (added.isEmpty()) {
            return ProblemKind.MEMBER_SILENT.seen(silence, start);
        }
        String successor = added.get().name();
        Arrival arrival = added.get().facts().arrival();
        // The new member may have no keys yet, and a witness never has any.
        Optional<String> holder = report.nearest(report.voters().stream()
                .filter(one -> one.facts() != null && !one.witness())
                .map(ClusterReport.Member::name)
                .filter(name -> !name.equals(successor))
                .toList());
        Remedy replace = Remedy.run("cluster replace")
                .with(member.name(), arrival.argument())
                .onMember(holder.orElse(successor));
        String where = " on member " + holder.orElse(successor) + ": ";
        if (!arrival.unheard().contains(member.name())) {
            return ProblemKind.MEMBER_SILENT.seen(
                    silence,
                    start,
                    ". If " + successor + " was to replace it, repeat the replacement instead," + where,
                    replace.asOptional());
        }
        return ProblemKind.MEMBER_SILENT.seen(
                silence + "; " + successor + " was added, but " + member.name() + " was not removed",
                "unless " + member.name() + " is meant to stay a member, do not start it. Repeat the" + " replacement"
                        + where,
                replace);
    }

    /** If the member looks stopped, the operator gets one step. The rarer causes are left to the doctor. */
    private Advice cure(Diagnoses seen) {
        Remedy start = Remedy.startMember(member.name());
        if (seen.isEmpty() || seen.advice().remedies().contains(start)) {
            return Advice.of(
                            "on its host, run systemctl start raftkms. If that does not help, check its disk and"
                                    + " connections there: ",
                            Remedy.run("doctor").onMember(member.name()).asOptional())
                    .after(start);
        }
        return seen.fitStoppedMembers()
                ? Advice.of(seen.advice(), ". If its host is lost, see docs/members.md#replace-a-member")
                : seen.advice();
    }
}
