package io.raftkms.signer.admin.report;

import static java.util.stream.Collectors.groupingBy;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.admin.api.Standing;
import io.raftkms.signer.admin.report.KeyTable.Row;
import io.raftkms.signer.signing.link.UnsignedRequests;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Everything in a report that concerns one chain.
 *
 * @param keys the chain's keys in the ledger
 * @param held the chain's keys in the configurations of the members that answer
 * @param heldNext the key of a pending rotation, on the members that have it; it is not among {@code held}
 * @param links the chain's links, without the {@link StandbyRefusals}
 * @param withRefusals the same links as they were reported
 * @param misdirected links of other chains on which a node has asked for this chain
 * @param observed what the leader's RPC shows
 * @param traits the chain's settings on each member that has any, by the member's nonce and name
 * @param definedOn what each member says about the cluster's definition of the chain, by the member's name
 * @param definition the same of the member that was asked; empty for a chain that is only in configuration files
 */
record ChainEvidence(
        String id,
        List<KeyReport> keys,
        List<Row> held,
        List<Row> heldNext,
        List<HeldLink> links,
        List<HeldLink> withRefusals,
        List<HeldLink> misdirected,
        Optional<ChainObservation> observed,
        Map<String, ChainFacts.Traits> traits,
        Map<String, DefinedChain> definedOn,
        Optional<DefinedChain> definition) {
    private static final int RECENT_BLOCKS = 10;

    /** Covers a failed round, and the time that reports travel. */
    private static final long ALWAYS_RECENT_MS = 20_000;

    /** One for each chain that the ledger, a member, a relay or a recovery names, ordered by id, without those that were removed. */
    static List<ChainEvidence> all(ClusterReport report, KeyTable table) {
        Map<String, ChainObservation> observed = new HashMap<>();
        report.ofLeader().observed().forEach(one -> observed.put(one.chainId(), one));
        Map<String, Map<String, ChainFacts.Traits>> traits = new HashMap<>();
        for (ClusterReport.Member member : report.answering()) {
            for (ChainFacts.Traits one : member.facts().chains().traits()) {
                traits.computeIfAbsent(one.chainId(), _ -> new HashMap<>())
                        .putIfAbsent(member.nonce() + member.name(), one);
            }
        }
        Map<String, Map<String, DefinedChain>> defined = DefinedChain.byChainAndMember(report.members());
        Map<String, List<KeyReport>> enrolled = report.keys().stream().collect(groupingBy(KeyReport::chainId));
        Map<String, List<HeldLink>> links = HeldLink.all(MembersReport.of(report))
                .collect(groupingBy(link -> link.link().chainId()));
        // A node can name any chain, so its word adds no chain to the list.
        Map<Optional<String>, List<HeldLink>> misdirected = links.values().stream()
                .flatMap(List::stream)
                .collect(groupingBy(link -> link.unsigned().map(UnsignedRequests::otherChain)));
        Set<String> ids = new TreeSet<>();
        Stream.of(defined, enrolled, links).forEach(byChain -> ids.addAll(byChain.keySet()));
        table.rows().forEach(key -> ids.add(key.chainId()));
        report.procedures().forEach(facts -> facts.recovering().forEach(key -> ids.add(key.chainId())));

        List<ChainEvidence> chains = new ArrayList<>();
        for (String id : ids) {
            List<KeyReport> keys = enrolled.getOrDefault(id, List.of());
            List<HeldLink> own = links.getOrDefault(id, List.of());
            Map<String, DefinedChain> said = defined.getOrDefault(id, Map.of());
            Predicate<Row> isNext = row ->
                    !isEnrolled(row, keys) && said.values().stream().anyMatch(one -> one.rotatesTo(row.publicKey()));
            chains.add(new ChainEvidence(
                    id,
                    keys,
                    table.rows(id).stream().filter(isNext.negate()).toList(),
                    table.rows(id).stream().filter(isNext).toList(),
                    own.stream().map(link -> StandbyRefusals.cleared(link, own)).toList(),
                    own,
                    misdirected.getOrDefault(Optional.of(id), List.of()),
                    Optional.ofNullable(observed.get(id)),
                    traits.getOrDefault(id, Map.of()),
                    said,
                    // Another member may accept a new definition a moment earlier than the member that was asked.
                    report.nearest(said.keySet()).map(said::get)));
        }
        chains.removeIf(chain -> chain.isRemoved() && chain.unsealed().isEmpty());
        return chains;
    }

    private static boolean isEnrolled(Row row, List<KeyReport> keys) {
        return keys.stream().anyMatch(key -> key.publicKey().equals(row.publicKey()));
    }

    /** The address of the key of a pending rotation; empty once the ledger has switched to it. */
    Optional<String> nextKey() {
        return definition
                .map(DefinedChain::nextAddress)
                .filter(address -> keys.stream().noneMatch(key -> key.address().equals(address)));
    }

    boolean isDefined() {
        return definition.isPresent();
    }

    boolean isRecovering() {
        return unsealed().stream().anyMatch(key -> key.recovering() != null);
    }

    boolean isRemoved() {
        return definition.filter(DefinedChain::removed).isPresent();
    }

    /** The enrolled keys that are not sealed. */
    List<KeyReport> unsealed() {
        return keys.stream().filter(key -> !key.sealed()).toList();
    }

    /** The unsealed keys or, without any, those that members have. Leaves out a type that only a newer release knows. */
    List<ConsensusPublicKey> publicKeys() {
        Stream<String> texts = unsealed().isEmpty()
                ? held.stream().map(Row::publicKey)
                : unsealed().stream().map(KeyReport::publicKey);
        return texts.flatMap(text -> {
                    try {
                        return Stream.of(ConsensusPublicKey.ofHex(text));
                    } catch (IllegalArgumentException _) {
                        return Stream.empty();
                    }
                })
                .toList();
    }

    Optional<ChainFacts.Traits> traitsOn(ClusterReport.Member member) {
        return Optional.ofNullable(traits.get(member.nonce() + member.name()));
    }

    /** The unsealed keys that a member has. */
    List<KeyReport> inUse() {
        return unsealed().stream().filter(this::isHeld).toList();
    }

    boolean isHeld(KeyReport key) {
        return held.stream().anyMatch(row -> row.publicKey().equals(key.publicKey()));
    }

    /** Whether neither the ledger, nor a lost cluster, nor RPC shows that the key is a validator's. */
    boolean mayBeWrong(KeyReport key, ClusterReport report) {
        return WrongKey.isPossible(key)
                && !report.isRecovered(id, key.address())
                && observed.flatMap(chain -> chain.key(key.address()))
                        .filter(seen -> Boolean.TRUE.equals(seen.inValidatorSet()) || seen.blocksSeen() > 0)
                        .isEmpty();
    }

    /** The keys that a member has, and the ledger does not. */
    List<Row> notEnrolled() {
        return held.stream().filter(row -> !isEnrolled(row, keys)).toList();
    }

    /** The members that hold any of the chain's keys. */
    List<String> holders() {
        return held.stream().flatMap(row -> row.holders().stream()).distinct().toList();
    }

    /**
     * Whether the last request of a connected node was signed a few blocks ago at most. While RPC works, the commits count
     * these blocks. While it fails, the chain's usual pace does. Only without any RPC does the time alone decide.
     */
    boolean signs() {
        boolean overdue = rpcTrouble().isPresent() && nodes().blockMillis() > 0 && !keepsPace();
        return isIdle() || (!overdue && links.stream().anyMatch(HeldLink::signs));
    }

    /** Whether the last signature is a few blocks old at most, at the usual pace of the chain. */
    boolean keepsPace() {
        return lastSignedMs().filter(age -> age <= recentMs()).isPresent();
    }

    private long recentMs() {
        return Math.max(ALWAYS_RECENT_MS, RECENT_BLOCKS * nodes().blockMillis());
    }

    /** A link forgets its signatures when its process restarts. A single reservation can come from an imported state file. */
    boolean hasSigned() {
        return lastSignedMs().isPresent()
                || inUse().stream().anyMatch(key -> key.reservations() > 1 && key.unconfirmed() == null);
    }

    /** Whether the newest block has the validator's vote, although it came long after the last signature on any link. */
    boolean votesWithoutSignatures() {
        long blockMs = observed.map(ChainObservation::blockAgeMillis).orElse(Long.MAX_VALUE);
        return observedKeys().stream().anyMatch(key -> key.presentInARow() > 0)
                && lastSignedMs().filter(age -> age - blockMs > recentMs()).isPresent();
    }

    /** Whether the chain waits for a transaction, and the node has voted for its newest block. */
    boolean isIdle() {
        return nodes().idle()
                && isAnswered()
                && links.stream()
                        .flatMap(link -> link.askedHeight().stream())
                        .anyMatch(height -> height.equals(observed.orElseThrow().height()));
    }

    NodeFacts nodes() {
        return observed.map(ChainObservation::nodes).orElse(NodeFacts.UNKNOWN);
    }

    /** Whether the leader would notice missed blocks and a second signer. */
    boolean isWatched() {
        return observed.isPresent() && rpcTrouble().isEmpty();
    }

    boolean nodeAsks() {
        return links.stream().anyMatch(HeldLink::admitted);
    }

    Optional<Long> lastSignedMs() {
        return links.stream().flatMap(link -> link.signedMs().stream()).min(Comparator.naturalOrder());
    }

    /** The link of the newest request, if neither that request nor any later one was signed. */
    Optional<HeldLink> lastUnsigned() {
        long signed = lastSignedMs().orElse(Long.MAX_VALUE);
        return Stream.concat(links.stream(), misdirected.stream())
                .filter(link -> link.unsignedMs().filter(age -> age <= signed).isPresent())
                .min(Comparator.comparing(link -> link.unsignedMs().orElseThrow()));
    }

    /** What the commits show about the keys in use; nothing while RPC fails, because the counts are old then. */
    List<KeyObservation> observedKeys() {
        return inUse().stream()
                .filter(_ -> rpcTrouble().isEmpty())
                .flatMap(key -> observed.flatMap(chain -> chain.key(key.address())).stream())
                .toList();
    }

    /** The chain's own count for a key; empty if the node that is read may be stuck, because its count is old then. */
    Optional<JailDistance> jail(KeyObservation key) {
        return lastCounts()
                .filter(distance -> seesNewestBlock() && distance.address().equals(key.address()))
                .findFirst();
    }

    /** Of the key in use that is worst off. It is an estimate while RPC shows no new block. */
    Optional<JailDistance> jail() {
        boolean current = rpcTrouble().isEmpty() && seesNewestBlock();
        return lastCounts()
                .filter(distance ->
                        inUse().stream().anyMatch(key -> key.address().equals(distance.address())))
                .map(distance -> current ? distance : distance.afterMissing(unseenMisses(), nodes().blockMillis()))
                .min(Comparator.comparing((JailDistance distance) ->
                                !distance.is(Standing.TOMBSTONED) && !distance.is(Standing.JAILED))
                        .thenComparing(JailDistance.NEAREST_FIRST));
    }

    private Stream<JailDistance> lastCounts() {
        return observed.stream().flatMap(chain -> chain.slashing().stream());
    }

    /** How many blocks the chain makes at its usual pace in the time without a new block and without a signature. */
    private long unseenMisses() {
        long unseenMs = observed.map(ChainObservation::blockAgeMillis).orElse(0L);
        long blockMillis = nodes().blockMillis();
        return blockMillis == 0 || (signs() && keepsPace())
                ? 0
                : Math.min(unseenMs, lastSignedMs().orElse(unseenMs)) / blockMillis;
    }

    /** The upgrade that the chain has not reached yet. */
    Optional<ChainUpgrade> nextUpgrade() {
        return observed.filter(seen ->
                        seen.upgrade() != null && seen.height() < seen.upgrade().height())
                .map(ChainObservation::upgrade);
    }

    /** The upgrade at whose height the nodes have asked for their last vote. */
    Optional<ChainUpgrade> stoppedAtUpgrade() {
        return observed.map(ChainObservation::upgrade)
                .filter(_ -> !keepsPace() || !nodeAsks() || haltedAt().isPresent())
                .filter(upgrade ->
                        inUse().stream().anyMatch(key -> Math.abs(key.mark().height() - upgrade.height()) <= 1));
    }

    /** Why the leader cannot read the chain; empty if it can, and for a chain without RPC. */
    Optional<String> rpcTrouble() {
        return observed.map(ChainObservation::trouble);
    }

    /** Whether the newest block that RPC shows can be taken for the chain's newest block. */
    boolean seesNewestBlock() {
        return haltedAt().isPresent()
                ? isHaltProven()
                : observed.map(ChainObservation::blockAgeMillis)
                        .filter(age -> age < HeldLink.QUIET_MS)
                        .isPresent();
    }

    /**
     * Whether the chain itself is halted, and not just the node that is read. The validator's own nodes cannot show
     * that, unless the chain cannot go on without their votes.
     */
    boolean isHaltProven() {
        return haltedAt().isPresent()
                && (hasAThird()
                        || observed.filter(seen -> seen.haltCorroborated() && seen.nodes() != null)
                                .isPresent());
    }

    private boolean hasAThird() {
        return votingShares().sum() >= 1.0 / 3;
    }

    /**
     * Whether a vote that only the validator's nodes have could be what the chain waits for. That cannot be ruled out
     * while the leader reports nothing about the nodes, or if a stopped node has the vote that was refused to another.
     */
    boolean mayNeed(HeldVote vote) {
        return !nodes().voteDelivered()
                && !nodes().roundsFail()
                && (isHaltProven()
                        || votingShares().findAny().isEmpty()
                        || observed.map(ChainObservation::nodes).isEmpty()
                        || (vote.contested() && !vote.isConnected()));
    }

    private DoubleStream votingShares() {
        return observedKeys().stream()
                .flatMap(key -> Stream.ofNullable(key.votingShare()))
                .mapToDouble(Double::doubleValue);
    }

    /**
     * Whether the node got an answer to its last request. A refusal is forgotten when the member or relay that gave it
     * restarts, so only a signature over the present connection proves that.
     */
    boolean isAnswered() {
        return lastUnsigned().isEmpty() && links.stream().anyMatch(HeldLink::signedOnThisConnection);
    }

    /** The restart that makes a node repeat a refused request. It is optional unless the chain seems to be halted. */
    Remedy restartIfWaiting() {
        boolean waits = observed.map(ChainObservation::halted)
                .orElseGet(() -> links.stream()
                        .filter(HeldLink::admitted)
                        .anyMatch(link -> link.quietMs() >= RequestTroubles.HALTED_MS));
        return waits ? Remedy.restartNode(id) : Remedy.restartNode(id).asOptional();
    }

    /** The height that RPC has shown as undecided for too long. Only the node may be stuck: see {@link #isHaltProven}. */
    Optional<Long> haltedAt() {
        return observed.map(ChainObservation::waitsAt);
    }
}
