package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Finds the nodes that could not take over from the node that signs. No node is the primary: each is the standby of
/// the others. Apart from the first row, a chain that does not sign is left to [ChainJudge]. These rows only warn, so
/// they forgive a short lag: [LeavingNode] decides whether a node may be taken away.
///
/// The first row that applies to a node:
///
/// | if                                                                              | the node is                 |
/// |---------------------------------------------------------------------------------|-----------------------------|
/// | it asks at or above the mark from before a lowering, while another node follows | on the old chain; the other |
/// |   a lower chain                                                                 |   nodes are not judged      |
/// | its relay is silent, or no member has heard of it                               | relay down                  |
/// | it got a signature within [#GRACE_MS] of the chain's newest one                 | fit                         |
/// | it is connected, and has asked within [#LAG] blocks of the newest signed height | fit                         |
/// | its link is younger than [#GRACE_MS], and has not failed                        | not judged yet              |
/// | it is connected                                                                 | behind                      |
/// | otherwise                                                                       | down                        |
final class StandbyNodes {
    /** Covers a node's restart. On a fast chain it also covers the blocks that pass while a relay's report travels. */
    static final long GRACE_MS = TimeUnit.SECONDS.toMillis(30);

    static final int LAG = 3;

    /** With a value above 0, CometBFT exits when it leaves block sync if recent commits have the validator's vote. */
    private static final String DOUBLE_SIGN_CHECK =
            "If the node exits after each start, set double_sign_check_height = 0"
                    + " in its config.toml, because that check finds the other node's votes. ";

    enum Fault {
        RELAY_DOWN,
        DOWN,
        BEHIND,
        OLD_CHAIN
    }

    /** @param relay null for a node that the members dial */
    record Unfit(Fault fault, String relay, String host) {
        String place() {
            return relay == null ? "on " + host : "behind relay " + relay;
        }
    }

    private final ChainEvidence chain;
    private final long newestHeight;
    private final long newestSignedMs;

    StandbyNodes(ChainEvidence chain) {
        this.chain = chain;
        this.newestHeight = chain.links().stream()
                .filter(HeldLink::signs)
                .flatMap(link -> link.askedHeight().stream())
                .reduce(0L, Math::max);
        this.newestSignedMs = chain.lastSignedMs().orElse(0L);
    }

    /** One warning for each host and fault. A silent relay that is still in the report has a warning of its own. */
    static List<Problem> warnings(ClusterReport report) {
        Map<Unfit, List<String>> found =
                new TreeMap<>(Comparator.comparing(Unfit::place).thenComparing(Unfit::fault));
        for (ChainJudge chain : report.assessment().judges()) {
            chain.unfitStandbys().stream()
                    .distinct()
                    .filter(node -> node.fault() != Fault.RELAY_DOWN || !isHeardOf(report, node.relay()))
                    .forEach(node -> found.computeIfAbsent(node, _ -> new ArrayList<>())
                            .add(chain.evidence().id()));
        }
        return found.entrySet().stream()
                .map(entry -> warning(entry.getKey(), entry.getValue())
                        .ofRelay(entry.getKey().relay())
                        .ofChain(entry.getValue().size() == 1 ? entry.getValue().getFirst() : null))
                .toList();
    }

    /** With several keys, the nodes may belong to different validators. */
    private boolean isJudged() {
        return chain.signs() && chain.inUse().size() == 1;
    }

    List<Unfit> unfit(ClusterReport report) {
        List<Unfit> onOldChain = onOldChain();
        if (!onOldChain.isEmpty() || !isJudged()) {
            return onOldChain;
        }
        List<Unfit> unfit = new ArrayList<>();
        chain.definition().stream()
                .flatMap(defined -> defined.relays().stream())
                .filter(relay -> !isHeardOf(report, relay))
                .forEach(relay -> unfit.add(new Unfit(Fault.RELAY_DOWN, relay, null)));
        // Every member has a link to a direct node, and the node uses one of them.
        chain.links().stream()
                .collect(Collectors.groupingBy(StandbyNodes::nodeOf))
                .values()
                .forEach(links -> fault(links)
                        .map(fault -> new Unfit(
                                fault,
                                relayOf(links.getFirst()),
                                links.getFirst().nodeHost()))
                        .ifPresent(unfit::add));
        return unfit;
    }

    private List<Unfit> onOldChain() {
        if (chain.inUse().size() != 1 || chain.inUse().getFirst().lowering() == null) {
            return List.of();
        }
        long oldMark = chain.inUse().getFirst().lowering().from().height();
        // A node that is only stuck below the old mark is quiet, and RPC shows the chain above it.
        boolean rpcIsLower = chain.isWatched() && chain.observed().orElseThrow().height() < oldMark - LAG;
        boolean lowerChain = chain.withRefusals().stream()
                .filter(link -> rpcIsLower || link.quietMs() < GRACE_MS)
                .flatMap(AskedHeight::of)
                .anyMatch(asked -> asked.height() < oldMark - LAG);
        return chain.withRefusals().stream()
                .filter(_ -> lowerChain)
                // A forgotten node may have fallen behind before the reset.
                .filter(link -> AskedHeight.of(link).anyMatch(asked -> asked.height() >= oldMark)
                        || link.unsigned()
                                .filter(request -> request.reasonCode() == ReasonCode.ABOVE_OLD_MARK)
                                .isPresent())
                .map(link -> new Unfit(Fault.OLD_CHAIN, relayOf(link), link.nodeHost()))
                .toList();
    }

    private Optional<Fault> fault(List<HeldLink> links) {
        if (links.stream().noneMatch(HeldLink::current)) {
            return Optional.of(Fault.RELAY_DOWN);
        }
        if (links.stream().anyMatch(this::keepsUp)) {
            return Optional.empty();
        }
        Optional<HeldLink> used = links.stream().filter(HeldLink::admitted).findFirst();
        if (used.isPresent()) {
            return used.filter(this::hadTime).map(_ -> Fault.BEHIND);
        }
        if (links.stream().anyMatch(HeldLink::parked) && mayBeReachedTwice()) {
            return Optional.empty();
        }
        return links.stream()
                .filter(link -> hadTime(link) || link.link().lastError() != null)
                .findFirst()
                .map(_ -> Fault.DOWN);
    }

    private boolean keepsUp(HeldLink link) {
        return link.signedMs().filter(age -> age - newestSignedMs < GRACE_MS).isPresent()
                || (link.admitted()
                        && link.askedHeight()
                                .filter(height -> newestHeight - height <= LAG)
                                .isPresent());
    }

    /** Measured up to the newest signature, because no node asks while the chain is halted. */
    private boolean hadTime(HeldLink link) {
        return TimeUnit.SECONDS.toMillis(link.link().sinceSeconds()) + link.heardMs() - newestSignedMs >= GRACE_MS;
    }

    /** Members can dial the node that a relay serves, or dial one node at different addresses. */
    private boolean mayBeReachedTwice() {
        return chain.links().stream().anyMatch(link -> relayOf(link) == null);
    }

    private static List<String> nodeOf(HeldLink link) {
        return List.of(
                relayOf(link) == null ? link.nodeHost() : link.title(),
                link.link().validator());
    }

    private static String relayOf(HeldLink link) {
        return link.relayed() ? link.holder().name() : null;
    }

    private static boolean isHeardOf(ClusterReport report, String relay) {
        return report.relays().stream().anyMatch(heard -> heard.name().equals(relay));
    }

    private static Problem warning(Unfit node, List<String> chains) {
        String names = ChainSummary.firstOf(chains);
        String standby = chains.size() == 1
                ? "the standby node of " + names + " " + node.place() + " is "
                : "the standby nodes of " + names + " " + node.place() + " are ";
        return switch (node.fault()) {
            case RELAY_DOWN ->
                ProblemKind.STANDBY_UNFIT.seen(
                        standby + "unreachable, because no member has heard from the relay",
                        Advice.of(
                                        "start the relay. If its host is gone for good, run: ",
                                        Remedy.run("cluster relay retire")
                                                .with(node.relay())
                                                .asOptional())
                                .after(Remedy.startRelay(node.relay())));
            case DOWN ->
                ProblemKind.STANDBY_UNFIT.seen(
                        standby + "not connected",
                        Advice.of(
                                        "start the node, and check that it listens for this signer and uses no other. "
                                                + DOUBLE_SIGN_CHECK + "To see the link's error, run: ",
                                        details(chains))
                                .then(chains.stream().map(Remedy::startNode).toList()));
            case BEHIND ->
                ProblemKind.STANDBY_UNFIT.seen(
                        standby + "not keeping up with the chain",
                        "check catching_up in the node's /status, and the node's peers. " + DOUBLE_SIGN_CHECK
                                + "To see the height" + " that each node asks for, run: ",
                        details(chains));
            case OLD_CHAIN ->
                ProblemKind.STANDBY_UNFIT.seen(
                        standby + "still at the heights from before the mark was lowered, unlike another node",
                        "if the chain was reset or rolled back, stop the node, and reset it too. If it has raised the"
                                + " mark, lower the mark again afterward. To see the height that each node asks for, run: ",
                        details(chains));
        };
    }

    private static Remedy details(List<String> chains) {
        return Remedy.run("cluster status").chain(chains.getFirst()).asOptional();
    }
}
