package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.signing.link.UnsignedRequests;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Everything in a report that concerns one chain.
 *
 * @param keys the chain's keys in the ledger
 * @param held the chain's keys in the configurations of the members that answer
 * @param heldNext the key of a pending rotation, on the members that have it; it is not among {@code held}
 * @param links the chain's links
 * @param misdirected links of other chains on which a node has asked for this chain
 * @param observed what the leader's RPC shows
 * @param definedOn what each member says about the cluster's definition of the chain, by the member's name
 * @param definition the same of the member that was asked; empty for a chain that is only in configuration files
 */
record ChainEvidence(
        String id,
        List<KeyReport> keys,
        List<HeldKey> held,
        List<HeldKey> heldNext,
        List<HeldLink> links,
        List<HeldLink> misdirected,
        Optional<ChainObservation> observed,
        Map<String, DefinedChain> definedOn,
        Optional<DefinedChain> definition) {
    private static final int RECENT_BLOCKS = 10;

    /** Covers a failed round, and the time that reports travel. */
    private static final long ALWAYS_RECENT_MS = 20_000;

    /** A key in the configuration of a member. */
    record HeldKey(String member, MemberFacts.Key key) {}

    /** One for each chain that the ledger, a member, a relay or a recovery names, ordered by id, without those that were removed. */
    static List<ChainEvidence> all(ClusterReport report) {
        Map<String, ChainObservation> observed = new TreeMap<>();
        report.leading()
                .ifPresent(
                        leader -> leader.facts().chains().observed().forEach(one -> observed.put(one.chainId(), one)));
        Map<String, Map<String, DefinedChain>> defined = new HashMap<>();
        for (ClusterReport.Member member : report.answering()) {
            for (DefinedChain one : member.facts().chains().defined()) {
                defined.computeIfAbsent(one.chainId(), id -> new TreeMap<>()).put(member.name(), one);
            }
        }
        Map<String, ChainEvidence> chains = new TreeMap<>();
        Function<String, ChainEvidence> of = chain -> chains.computeIfAbsent(
                chain,
                id -> new ChainEvidence(
                        id,
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        Optional.ofNullable(observed.get(id)),
                        defined.getOrDefault(id, Map.of()),
                        Optional.ofNullable(defined.get(id)).flatMap(said -> definition(report, said))));
        defined.keySet().forEach(id -> chains.put(id, of.apply(id)));
        report.procedures()
                .flatMap(facts -> facts.recovering().stream())
                .forEach(key -> chains.put(key.chainId(), of.apply(key.chainId())));
        report.keys().forEach(key -> of.apply(key.chainId()).keys.add(key));
        for (ClusterReport.Member member : report.answering()) {
            member.facts().keys().forEach(key -> of.apply(key.chainId()).add(new HeldKey(member.name(), key)));
        }
        List<HeldLink> links = HeldLink.all(report);
        links.forEach(link -> of.apply(link.link().chainId()).links.add(link));
        // A node can name any chain, so its word adds no chain to the list.
        links.forEach(link -> link.unsigned()
                .map(UnsignedRequests::otherChain)
                .map(chains::get)
                .ifPresent(chain -> chain.misdirected.add(link)));
        return chains.values().stream()
                .filter(chain -> !chain.isRemoved() || !chain.unsealed().isEmpty())
                .toList();
    }

    /** Another member may accept a new definition a moment earlier than the member that was asked. */
    private static Optional<DefinedChain> definition(ClusterReport report, Map<String, DefinedChain> said) {
        return Optional.ofNullable(said.get(report.self()))
                .or(() -> said.values().stream().findFirst());
    }

    private void add(HeldKey own) {
        String publicKey = own.key().publicKey();
        boolean next = definedOn.values().stream().anyMatch(said -> said.rotatesTo(publicKey))
                && keys.stream().noneMatch(key -> key.publicKey().equals(publicKey));
        (next ? heldNext : held).add(own);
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
        return keys.stream()
                .filter(key -> !key.state().equals(KeyReport.SEALED))
                .toList();
    }

    /** The unsealed keys or, without any, those that members have. Leaves out a type that only a newer release knows. */
    List<ConsensusPublicKey> publicKeys() {
        Stream<String> texts = unsealed().isEmpty()
                ? held.stream().map(own -> own.key().publicKey()).distinct()
                : unsealed().stream().map(KeyReport::publicKey);
        return texts.flatMap(text -> {
                    try {
                        return Stream.of(ConsensusPublicKey.ofHex(text));
                    } catch (IllegalArgumentException unknownType) {
                        return Stream.empty();
                    }
                })
                .toList();
    }

    /** The unsealed keys that a member has. */
    List<KeyReport> inUse() {
        return unsealed().stream().filter(this::isHeld).toList();
    }

    boolean isHeld(KeyReport key) {
        return held.stream().anyMatch(one -> one.key().publicKey().equals(key.publicKey()));
    }

    /** The keys that a member has, and the ledger does not. */
    List<HeldKey> notEnrolled() {
        return held.stream()
                .filter(one -> keys.stream()
                        .noneMatch(key -> key.publicKey().equals(one.key().publicKey())))
                .toList();
    }

    /** What a member has of a key; empty if its configuration lacks the key. */
    Optional<MemberFacts.Key> heldBy(String member, String publicKey) {
        return held.stream()
                .filter(one -> one.member().equals(member))
                .map(HeldKey::key)
                .filter(key -> key.publicKey().equals(publicKey))
                .findFirst();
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
        long limit = Math.max(ALWAYS_RECENT_MS, RECENT_BLOCKS * nodes().blockMillis());
        return lastSignedMs().filter(age -> age <= limit).isPresent();
    }

    /** Whether the chain waits for a transaction, and the node has voted for its newest block. */
    boolean isIdle() {
        return nodes().idle()
                && isAnswered()
                && links.stream()
                        .flatMap(link -> StandbyNodes.askedHeight(link).stream())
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
                .filter(key -> rpcTrouble().isEmpty())
                .flatMap(key -> observed.flatMap(chain -> chain.key(key.address())).stream())
                .toList();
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
     * under an older leader, or if a stopped node has the vote that was refused to another.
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
