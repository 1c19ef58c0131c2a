package io.raftkms.signer.member.admin;

import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import java.util.ArrayList;
import java.util.List;

/** The warnings about sites: one is away for a drill, or the key is left in only one. */
final class SiteWarnings {
    private SiteWarnings() {}

    /** One sentence for each warning. */
    static List<String> of(ClusterReport report) {
        List<String> warnings = new ArrayList<>();
        report.members().stream()
                .filter(member -> member.facts() != null && member.facts().drill() != null)
                .findFirst()
                .ifPresent(member ->
                        warnings.add("drill: " + member.facts().drill().sentence() + ", and comes back by itself"));
        // Without witnesses, the number of members that answer tells the same.
        if (report.leader() != null && report.members().stream().anyMatch(ClusterReport.Member::witness)) {
            for (LedgerReport.Key key : report.keys()) {
                List<String> able = signers(report.members(), key);
                if (able.size() == 1 && !key.state().equals(LedgerReport.Key.SEALED)) {
                    warnings.add("only member " + able.get(0) + " is left with the key of chain " + key.chainId()
                            + ": if it fails, nothing is signed, since a witness has no key");
                }
            }
        }
        return warnings;
    }

    /** The names of those members that answer and can sign with a key. */
    static List<String> signers(List<ClusterReport.Member> members, LedgerReport.Key key) {
        MemberFacts.Key usable = new MemberFacts.Key(key.chainId(), key.publicKey(), true);
        return members.stream()
                .filter(member -> !member.witness() && member.facts() != null)
                .filter(member -> member.facts().keys().contains(usable))
                .map(ClusterReport.Member::name)
                .toList();
    }
}
