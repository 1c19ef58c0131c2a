package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.operator.init.ScrapeTargets;
import io.raftkms.signer.operator.init.ScrapeTargets.Target;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The members' addresses from every status that one change of membership has read. A removed member is in no later status. */
@NullMarked
final class SeenMembers {
    private final Map<String, Target> seen = new TreeMap<>();

    void note(List<ClusterReport.Member> members) {
        for (ClusterReport.Member member : members) {
            Target now = new Target(
                    member.name(),
                    Optional.ofNullable(member.address())
                            .flatMap(SocketAddressText::parse)
                            .map(SocketAddressText::host),
                    Optional.ofNullable(member.facts())
                            .map(MemberFacts::httpListen)
                            .flatMap(SocketAddressText::parse));
            seen.merge(member.name(), now, (before, later) -> later.listen().isPresent() ? later : before);
        }
    }

    /** @param added the member that the change has added */
    ScrapeTargets targets(Optional<String> removed, Optional<String> added) {
        return new ScrapeTargets(
                removed.map(this::target).stream().toList(),
                added.map(this::target).stream().toList(),
                seen.values().stream()
                        .filter(one -> !List.of(removed, added).contains(Optional.of(one.member())))
                        .toList());
    }

    boolean knowsHttpOf(String name) {
        return target(name).listen().isPresent();
    }

    private Target target(String name) {
        return seen.getOrDefault(name, new Target(name, Optional.empty(), Optional.empty()));
    }
}
