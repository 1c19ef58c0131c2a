package io.raftkms.signer.admin.report;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.signing.threshold.ShareStatus.ShareFacts;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A threshold key, as the members that answer report it together. The JSON form is stable: fields may be added, but never
 * changed or removed.
 *
 * @param publicKey lower-case hex
 * @param chains the chains for which members have the key
 * @param generation of the shares that fit; 0 if no member has a share
 * @param fitting the members that take part in the cluster now, and whose shares fit together
 * @param unfinished the members that still have shares of several generations
 * @param formerHolders removed members whose shares still fit a share of a present member
 */
public record FittingShares(
        String publicKey,
        String address,
        List<String> chains,
        int threshold,
        long generation,
        List<String> fitting,
        List<String> unfinished,
        List<String> formerHolders) {

    /** One for each key of which a member has a share file. */
    static List<FittingShares> all(ClusterReport report, List<String> live) {
        Map<String, Map<String, ShareFacts>> byKey = new LinkedHashMap<>();
        Map<String, Set<String>> chains = new HashMap<>();
        for (ClusterReport.Member member : report.answering()) {
            for (ShareFacts share : member.facts().shares()) {
                byKey.computeIfAbsent(share.publicKey(), any -> new TreeMap<>()).put(member.name(), share);
            }
            for (MemberFacts.Key key : member.facts().keys()) {
                chains.computeIfAbsent(key.publicKey(), any -> new TreeSet<>()).add(key.chainId());
            }
        }
        return byKey.entrySet().stream()
                .map(key -> of(key.getValue(), chains.getOrDefault(key.getKey(), Set.of()), live))
                .toList();
    }

    private static FittingShares of(Map<String, ShareFacts> byMember, Set<String> chains, List<String> live) {
        // A member with an old share sees only itself, so the widest view counts.
        ShareFacts widest = Collections.max(
                byMember.values(),
                Comparator.comparingInt((ShareFacts share) ->
                                stillFitting(share, byMember).size())
                        .thenComparingLong(ShareFacts::generation));
        return new FittingShares(
                widest.publicKey(),
                ConsensusAddress.of(ConsensusPublicKey.ofHex(widest.publicKey()))
                        .hex(),
                List.copyOf(chains),
                widest.threshold(),
                widest.generation(),
                stillFitting(widest, byMember).stream().filter(live::contains).toList(),
                byMember.keySet().stream()
                        .filter(name -> byMember.get(name).unfinished())
                        .toList(),
                byMember.values().stream()
                        .flatMap(share -> share.formerHolders().stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    /**
     * A member knows its own share, but only remembers those of the others. A member that a resharing has left out keeps
     * its old share, and lists the old holders until its next survey. So a holder's own word counts, if it says that it
     * has only a newer share.
     */
    private static List<String> stillFitting(ShareFacts view, Map<String, ShareFacts> byMember) {
        return view.fitting().stream()
                .filter(name -> {
                    ShareFacts own = byMember.get(name);
                    return own == null || own.unfinished() || own.generation() <= view.generation();
                })
                .toList();
    }

    /** How many more shares fit than a signature needs; negative if too few do. */
    public int spare() {
        return fitting.size() - threshold;
    }
}
