package io.raftkms.signer.admin.report;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.signer.admin.api.ChainSelection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The members and what each says about itself. Unlike {@link ClusterReport} it judges nothing, so it may leave chains out.
 *
 * @param leader null if the asked member hears none
 */
public record MembersReport(String self, String leader, List<ClusterReport.Member> members) {
    /** The members of a full status. */
    public static MembersReport of(ClusterReport status) {
        return new MembersReport(status.self(), status.leader(), status.members());
    }

    /**
     * A member's facts without the links, keys and definitions of defined chains that were not selected. Relays keep all
     * their links, since a relay also dials what its own file names.
     */
    public static MemberFacts select(MemberFacts all, ChainSelection selection, LedgerState ledger) {
        Predicate<String> wanted = id -> selection.chains().contains(id) || !DefinedChain.isIn(ledger, id);
        ChainFacts chains = all.chains();
        return new MemberFacts(
                all.version(),
                all.links().stream().filter(link -> wanted.test(link.chainId())).toList(),
                all.keys().stream().filter(key -> wanted.test(key.chainId())).toList(),
                all.disk(),
                all.place(),
                all.certificate(),
                all.commits(),
                all.timeMs(),
                all.warnings(),
                all.follows(),
                all.relays(),
                all.configuration(),
                new ChainFacts(
                        chains.confirmations(),
                        chains.observed().stream()
                                .filter(chain -> wanted.test(chain.chainId()))
                                .toList(),
                        chains.notEnrolled(),
                        chains.unacceptedLowerings(),
                        chains.defined().stream()
                                .filter(chain -> wanted.test(chain.chainId()))
                                .toList(),
                        chains.traits().stream()
                                .filter(chain -> wanted.test(chain.chainId()))
                                .toList(),
                        chains.recovered(),
                        null,
                        null),
                null,
                all.httpListen(),
                null,
                null,
                all.outdatedJava(),
                all.problems());
    }

    /** The members that have answered. */
    public List<ClusterReport.Member> answering() {
        return members.stream().filter(member -> member.facts() != null).toList();
    }

    /** Each relay once, as it was last heard by any member. */
    public List<RelayReport> relays() {
        return RelayReport.newest(members);
    }
}
