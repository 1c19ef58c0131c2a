package io.raftkms.signer.cli.chain;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.operator.chain.KnownChains;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * One chain in {@code chain list} and {@code chain show}.
 *
 * @param definedIn {@code cluster}, or {@code file} for a chain that the cluster does not define
 * @param state the word of the status, or {@code removed}; {@code unknown} if the status has no line for the chain yet
 * @param definition null for a chain in a file
 * @param status null for a removed chain
 * @param withKey the members that have the key or a share
 * @param unusable those of them that cannot sign with it now
 * @param withoutKey the other members that answer, except for witnesses and listeners
 * @param unreachable the members that do not answer, except for witnesses
 */
public record ChainView(
        String chainId,
        String definedIn,
        String state,
        ChainDefinition definition,
        ChainStatus status,
        List<String> withKey,
        List<String> unusable,
        List<String> withoutKey,
        List<String> unreachable) {
    static final String REMOVED = "removed";

    /** Ordered by id; includes removed chains. */
    static List<ChainView> all(KnownChains known, ClusterReport status) {
        Map<String, ChainStatus> lines = new HashMap<>();
        status.chains().forEach(line -> lines.put(line.chainId(), line));
        Set<String> ids = new TreeSet<>(lines.keySet());
        known.definitions().forEach(chain -> ids.add(chain.id()));
        return ids.stream().map(id -> of(known, id, lines.get(id))).toList();
    }

    /** The state for people. */
    String label() {
        return status == null ? state : status.label();
    }

    private static ChainView of(KnownChains known, String id, ChainStatus line) {
        ChainDefinition chain = known.inForce(id).map(known.shares()::applyTo).orElse(null);
        String definedIn = chain == null ? "file" : "cluster";
        if (chain != null && chain.removed()) {
            return new ChainView(id, definedIn, REMOVED, chain, null, List.of(), List.of(), List.of(), List.of());
        }
        Map<String, List<MemberFacts.Key>> keys = known.keys(id);
        List<String> with = new ArrayList<>();
        List<String> unusable = new ArrayList<>();
        List<String> without = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (ClusterReport.Member member : known.holders()) {
            List<MemberFacts.Key> held = keys.getOrDefault(member.name(), List.of()).stream()
                    .filter(key -> chain == null || key.publicKey().equals(chain.publicKey()))
                    .filter(key -> !lacksShare(member.facts(), key))
                    .toList();
            (member.facts() == null ? unreachable : held.isEmpty() ? without : with).add(member.name());
            if (!held.stream().allMatch(MemberFacts.Key::usable)) {
                unusable.add(member.name());
            }
        }
        return new ChainView(
                id,
                definedIn,
                line == null ? "unknown" : line.state(),
                chain,
                line,
                with,
                unusable,
                without,
                unreachable);
    }

    /** A member can have a share file without a share, which a repair fills. */
    private static boolean lacksShare(MemberFacts member, MemberFacts.Key key) {
        return member.shares().stream()
                .anyMatch(share -> share.publicKey().equals(key.publicKey()) && share.index() == 0);
    }
}
