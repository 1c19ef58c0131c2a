package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import java.util.Optional;

/**
 * What to do about a member that does not answer.
 *
 * <table>
 * <caption>The first row that applies</caption>
 * <tr><td>the number of voters is odd, or the last change was not an addition<td>start the member
 * <tr><td>the added member has never heard it<td>repeat the replacement
 * <tr><td>otherwise<td>start the member; the replacement is optional
 * </table>
 */
record SilentMember(ClusterReport report, ClusterReport.Member member) {
    NotReady why() {
        String silence = "no answer from " + member.address();
        Advice start = Advice.of("run systemctl start raftkms on its host. If the member is running, check the network."
                        + " If its host or disk is lost, see docs/members.md#replace-a-member")
                .then(Remedy.startMember(member.name()));
        Optional<ClusterReport.Member> added = report.answering().stream()
                .filter(one -> one.facts().arrival() != null)
                .filter(one -> !member.listener() && report.voters().size() % 2 == 0)
                .findFirst();
        if (added.isEmpty()) {
            return new NotReady(silence, start);
        }
        String successor = added.get().name();
        Arrival arrival = added.get().facts().arrival();
        // The new member may have no keys yet, and a witness never has any.
        Optional<String> holder = report.voters().stream()
                .filter(one -> one.facts() != null && !one.witness())
                .map(ClusterReport.Member::name)
                .filter(name -> !name.equals(successor))
                .min((one, other) -> Boolean.compare(other.equals(report.self()), one.equals(report.self())));
        Remedy replace = Remedy.run("cluster replace")
                .with(member.name(), arrival.argument())
                .onMember(holder.orElse(successor));
        String where = " on member " + holder.orElse(successor) + ": ";
        if (!arrival.unheard().contains(member.name())) {
            return new NotReady(
                    silence,
                    Advice.of(
                            start,
                            ". If " + successor + " was to replace it, repeat the replacement instead," + where,
                            replace.asOptional()));
        }
        return new NotReady(
                silence + "; " + successor + " was added, but " + member.name() + " was not removed",
                Advice.of(
                        "unless " + member.name() + " is meant to stay a member, do not start it. Repeat the"
                                + " replacement" + where,
                        replace));
    }
}
