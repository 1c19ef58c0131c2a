package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.KeyReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The warnings about sites: one is away for a drill, or the key is left in only one. */
public final class SiteWarnings {
    private SiteWarnings() {}

    public static List<Problem> of(ClusterReport report) {
        List<Problem> warnings = new ArrayList<>();
        drill(report.members())
                .ifPresent(drill ->
                        warnings.add(ProblemKind.DRILL.seen(ofDrill(drill, report), "wait for the drill to end")));
        // Without witnesses, the number of members that answer tells the same.
        if (report.leader() != null && report.members().stream().anyMatch(ClusterReport.Member::witness)) {
            for (KeyReport key : report.keys()) {
                List<String> able = signers(report.members(), key);
                if (able.size() == 1 && !key.state().equals(KeyReport.SEALED)) {
                    warnings.add(ProblemKind.NO_SPARE
                            .seen(
                                    "only member " + able.get(0) + " still has the key of chain " + key.chainId()
                                            + ". If that member fails, signing stops, because a witness has no key",
                                    "bring back the other members with the key, or replace them; see"
                                            + " docs/members.md#replace-a-member")
                            .ofChain(key.chainId()));
                }
            }
        }
        return warnings;
    }

    /** The site drill that runs, as the first member that knows of it reports it. */
    static Optional<MemberFacts.Drill> drill(List<ClusterReport.Member> members) {
        return members.stream()
                .filter(member -> member.facts() != null && member.facts().drill() != null)
                .map(member -> member.facts().drill())
                .findFirst();
    }

    /** A member forgets a drill when it restarts, and the others go on counting its seconds. */
    private static String ofDrill(MemberFacts.Drill drill, ClusterReport report) {
        List<String> restarted = report.answering().stream()
                .filter(member -> drill.members().contains(member.name())
                        && member.facts().drill() == null)
                .map(ClusterReport.Member::name)
                .toList();
        List<String> silent = drill.members().stream()
                .filter(name -> !restarted.contains(name))
                .toList();
        String back = String.join(", ", restarted) + " of site " + drill.site() + " is no longer silent";
        if (silent.isEmpty()) {
            return "drill: " + back + "; a restart ends the silence early";
        }
        return "drill: " + new MemberFacts.Drill(drill.site(), silent, drill.secondsLeft()).sentence()
                + ", and then returns automatically. To end a member's silence now, restart that member"
                + (restarted.isEmpty() ? "" : "; " + back);
    }

    /** The names of those members that answer and can sign with a key. */
    public static List<String> signers(List<ClusterReport.Member> members, KeyReport key) {
        MemberFacts.Key usable = new MemberFacts.Key(key.chainId(), key.publicKey(), true);
        return members.stream()
                .filter(member -> !member.witness() && member.facts() != null)
                .filter(member -> member.facts().keys().contains(usable))
                .map(ClusterReport.Member::name)
                .toList();
    }
}
