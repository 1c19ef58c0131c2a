package io.raftkms.chaos.simulation;

import io.raftkms.chaos.chain.ChainModel;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The validator's nodes as the operator and the cluster's links see them. */
final class OwnNodes {
    /** A request to the cluster that was refused. */
    record Refusal(HeightRoundStep asked, Decision.Refuse decision) {}

    private final ChainModel chain;
    private final Set<Integer> surviving = new TreeSet<>();
    /** Of the nodes that have been started, and not stopped since. */
    private final Map<Integer, Long> connections = new HashMap<>();
    /** The last request of a node since its start is in one of these two. */
    private final Map<Integer, HeightRoundStep> signed = new HashMap<>();

    private final Map<Integer, Refusal> refused = new HashMap<>();
    private final Set<Integer> resolved = new TreeSet<>();
    private long lastConnection;

    /** What a link remembers across connections. */
    private final Map<Integer, HeightRoundStep> lastAsked = new HashMap<>();

    private final Map<Integer, Instant> askedAt = new HashMap<>();
    private final Map<Integer, Instant> signedAt = new HashMap<>();
    private final Map<Integer, Instant> changedAt = new HashMap<>();
    private final InstantSource clock;

    OwnNodes(ChainModel chain, int count, InstantSource clock) {
        this.clock = clock;
        this.chain = chain;
        IntStream.range(0, count).forEach(surviving::add);
    }

    /** The nodes that are not lost for good. */
    List<Integer> surviving() {
        return List.copyOf(surviving);
    }

    List<Integer> started() {
        return surviving.stream().filter(connections::containsKey).toList();
    }

    List<Integer> stopped() {
        return surviving.stream().filter(node -> !connections.containsKey(node)).toList();
    }

    List<Integer> withPeers(boolean present) {
        return surviving.stream()
                .filter(node -> chain.hasPeers(node) == present)
                .toList();
    }

    void start(int node, boolean loseWal) {
        stop(node);
        connections.put(node, ++lastConnection);
        chain.startNode(node, loseWal);
        chain.setConnected(node, true);
    }

    void stop(int node) {
        chain.stopNode(node);
        changedAt.put(node, clock.instant());
        connections.remove(node);
        signed.remove(node);
        refused.remove(node);
    }

    void lose(int node) {
        stop(node);
        surviving.remove(node);
    }

    long connection(int node) {
        return connections.get(node);
    }

    void record(int node, HeightRoundStep asked, Decision decision) {
        resolved.remove(node);
        lastAsked.put(node, asked);
        askedAt.put(node, clock.instant());
        if (decision instanceof Decision.Refuse refuse) {
            signed.remove(node);
            refused.put(node, new Refusal(asked, refuse));
        } else {
            refused.remove(node);
            signed.put(node, asked);
            signedAt.put(node, clock.instant());
        }
    }

    /** The report of the link to a node. */
    LinkFacts link(int node) {
        boolean up = connections.containsKey(node);
        String asked = Objects.toString(lastAsked.get(node), null);
        UnsignedRequests last = Optional.ofNullable(refused.get(node))
                .map(one -> new UnsignedRequests(
                        ReasonCode.of(one.decision().reason()).word(),
                        "refused",
                        "vote",
                        true,
                        1,
                        age(askedAt.get(node)),
                        asked,
                        one.decision().last().toString(),
                        false,
                        null))
                .orElse(null);
        Long signedMs = Optional.ofNullable(signedAt.get(node)).map(this::age).orElse(null);
        LinkFacts link = new LinkFacts(
                Fixtures.CHAIN,
                "tcp://node-" + node + ":26658",
                up ? "admitted" : "dialing",
                age(changedAt.getOrDefault(node, clock.instant())) / 1000,
                1,
                asked,
                up ? null : "connection refused",
                null,
                new MemberFacts.Answers(
                        signedMs, 0, last == null ? 0 : 1, last == null ? null : last.agoMs(), last != null, null),
                new LinkReasons(up ? null : ReasonCode.NODE_NOT_LISTENING.word(), last, null, null),
                null);
        return last != null && resolved.contains(node) ? link.withoutFailures() : link;
    }

    /** A member reports no cause for a refusal from before an operator's command changed the key. */
    void resolveRefusals() {
        resolved.addAll(refused.keySet());
    }

    private long age(Instant then) {
        return Duration.between(then, clock.instant()).toMillis();
    }

    /** The links of a new cluster remember no request. */
    void forgetRequests() {
        signed.clear();
        refused.clear();
    }

    /** The highest refusal, unless another node got a signature at least as high. */
    Optional<Refusal> refusal() {
        return refused.values().stream()
                .max(Comparator.comparing(Refusal::asked))
                .filter(last -> signed.values().stream().allMatch(at -> at.compareTo(last.asked()) < 0));
    }

    /** Whether the highest request was signed. */
    boolean answered() {
        return !signed.isEmpty() && refusal().isEmpty();
    }

    List<Long> refusedHeights() {
        return refused.values().stream()
                .map(last -> last.asked().height())
                .distinct()
                .toList();
    }

    String describe(int node) {
        if (!surviving.contains(node)) {
            return "lost";
        }
        return (chain.isUp(node) ? "up" : connections.containsKey(node) ? "starting" : "stopped")
                + (chain.hasPeers(node) ? "" : " without peers at " + chain.height(node))
                + chain.heldBy(node).map(at -> " holding " + World.position(at)).orElse("");
    }
}
