package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.StoredKeyFacts;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private static final String REMOVED = "removed";
    private static final Set<String> KEPT = Set.of(StoredKeyFacts.WHOLE, StoredKeyFacts.SHARE, StoredKeyFacts.DEVICE);

    /**
     * What {@code chain show --json} prints.
     *
     * @param thresholds for each threshold key of the chain, its threshold and whether the members have verified it
     */
    public record Details(
            ChainView chain, List<NodeSteps.NodeLine> nodes, List<String> warnings, List<String> thresholds) {}

    /** @throws CommandException if the cluster has no such chain */
    public static Details show(MemberConnection connection, String id) {
        ClusterReport status = connection.status();
        KnownChains known = new KnownChains(new ChainClient(connection, true), status);
        List<ChainView> all = all(known, status);
        ChainView chain = all.stream()
                .filter(one -> one.chainId().equals(id))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        MessageCode.CONFIGURATION_UNKNOWN_CHAIN,
                        "the cluster has no chain " + id
                                + Text.meant(
                                        id, all.stream().map(ChainView::chainId).toList()),
                        Advice.of(
                                "To see the chains, run: ",
                                Remedy.run("chain list").asOptional())));
        ChainDefinition definition = chain.definition();
        List<String> thresholds = known.keys().rows(id).stream()
                .map(KeyTable.Row::publicKey)
                .filter(key -> definition == null || key.equals(definition.publicKey()))
                .flatMap(key -> known.keys().verdict(key).stream())
                .toList();
        return definition == null || definition.removed()
                ? new Details(
                        chain,
                        new NodeSteps(ResolvedChain.of(connection.configuration(), id, Optional.ofNullable(definition)))
                                .lines(),
                        List.of(),
                        thresholds)
                : new Details(chain, known.nodeLines(definition), known.warnings(definition), thresholds);
    }

    /** Ordered by id. */
    public static List<ChainView> list(MemberConnection connection, boolean withRemoved) {
        ClusterReport status = connection.status();
        return all(new KnownChains(new ChainClient(connection, true), status), status).stream()
                .filter(chain -> withRemoved || !chain.state().equals(REMOVED))
                .toList();
    }

    /** Ordered by id; includes removed chains. */
    private static List<ChainView> all(KnownChains known, ClusterReport status) {
        Map<String, ChainStatus> lines = new HashMap<>();
        status.chains().forEach(line -> lines.put(line.chainId(), line));
        Set<String> ids = new TreeSet<>(lines.keySet());
        known.definitions().forEach(chain -> ids.add(chain.id()));
        return ids.stream().map(id -> of(known, id, lines.get(id))).toList();
    }

    /** The state for people. */
    public String label() {
        return status == null ? state : status.label();
    }

    private static ChainView of(KnownChains known, String id, ChainStatus line) {
        ChainDefinition chain = known.inForce(id).map(known.keys()::applyTo).orElse(null);
        String definedIn = chain == null ? "file" : "cluster";
        boolean removed = chain != null && chain.removed();

        List<String> with = new ArrayList<>();
        List<String> unusable = new ArrayList<>();
        List<String> without = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (ClusterReport.Member member : known.holders()) {
            List<KeyTable.Row> held = known.keys().rows(id).stream()
                    .filter(key -> chain == null || key.publicKey().equals(chain.publicKey()))
                    .filter(key -> key.holders().contains(member.name()) && !lacksShare(member.facts(), key))
                    .toList();
            if (member.facts() == null) {
                unreachable.add(member.name());
            } else if (!removed) {
                (held.isEmpty() ? without : with).add(member.name());
                if (!held.stream().allMatch(key -> key.working().contains(member.name()))) {
                    unusable.add(member.name());
                }
            } else if (member.facts().stored() != null) {
                (stores(member.facts(), chain) ? with : without).add(member.name());
            }
        }
        String state = removed ? REMOVED : line == null ? "unknown" : line.state();
        return new ChainView(id, definedIn, state, chain, removed ? null : line, with, unusable, without, unreachable);
    }

    /** No member opens the key of a removed chain, so only the members' inventories show who still has it. */
    private static boolean stores(MemberFacts member, ChainDefinition chain) {
        String address = ConsensusAddress.of(chain.key().publicKey()).hex();
        return member.stored().stream().anyMatch(key -> key.address().equals(address) && KEPT.contains(key.held()));
    }

    /** A member can have a share file without a share, which a repair fills. */
    private static boolean lacksShare(MemberFacts member, KeyTable.Row key) {
        return member.shares().stream()
                .anyMatch(share -> share.publicKey().equals(key.publicKey()) && share.index() == 0);
    }
}
