package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The nodes that got the validator's vote at a height that the chain has not decided. The cluster signs no other vote at
 * that position. If the chain needs the vote, and those nodes are cut off from the other validators, no other node can end the halt.
 *
 * @param links those of the nodes that have the vote, or may have it
 * @param certain false if no link remembers the signature, so that the other nodes were only ruled out
 * @param contested whether another node was refused at that height
 */
record HeldVote(String chainId, long height, List<HeldLink> links, boolean certain, boolean contested) {
    /** What a node gets that asks for its own vote after another node's vote was signed. */
    private static final Set<ReasonCode> OUTVOTED =
            EnumSet.of(ReasonCode.CONFLICT, ReasonCode.STEP_REGRESSION, ReasonCode.ROUND_REGRESSION);

    /** Empty unless the cluster has signed a vote at this height. */
    static Optional<HeldVote> at(long height, ChainEvidence chain) {
        // The refusals that are normal for a standby are the evidence here.
        List<HeldLink> all = chain.withRefusals();
        List<HeldLink> signed = all.stream()
                .filter(link ->
                        link.signedMs().isPresent() && link.link().answers().failures() == 0)
                .filter(link -> link.unsignedMs().isEmpty()
                        && link.asked().filter(at -> isVoteAt(height, at)).isPresent())
                .toList();
        if (!signed.isEmpty()) {
            boolean contested = all.stream()
                    .anyMatch(link -> isRefused(link, height, OUTVOTED)
                            && signed.stream().noneMatch(one -> node(one).equals(node(link))));
            return Optional.of(new HeldVote(chain.id(), height, signed, true, contested));
        }
        List<String> outvoted = all.stream()
                .filter(link -> isRefused(link, height, Set.of(ReasonCode.CONFLICT)))
                .map(HeldVote::node)
                .toList();
        List<HeldLink> others =
                all.stream().filter(link -> !outvoted.contains(node(link))).toList();
        boolean voted = chain.inUse().stream()
                .anyMatch(key -> key.reservations() > 0
                        && key.unconfirmed() == null
                        && isVoteAt(height, key.mark().position()));
        return voted && !others.isEmpty()
                ? Optional.of(new HeldVote(chain.id(), height, others, false, !outvoted.isEmpty()))
                : Optional.empty();
    }

    /** Without RPC, the sign of such a halt is that all nodes fell silent after one of them was refused. */
    static Optional<HeldVote> withoutRpc(ChainEvidence chain) {
        if (chain.signs()
                || chain.observed().map(ChainObservation::halted).isPresent()
                || chain.links().stream().map(HeldVote::node).distinct().count() < 2) {
            return Optional.empty();
        }
        return chain.inUse().stream()
                .flatMap(key -> at(key.mark().height(), chain).stream())
                .filter(HeldVote::contested)
                .findFirst();
    }

    /** Whether this refusal only follows from the vote. */
    boolean explains(ChainTrouble refusal) {
        return contested && refusal.reason().filter(OUTVOTED::contains).isPresent();
    }

    /** Whether one of the nodes is connected, and has got an answer to its last request. */
    boolean isAnswered() {
        return certain && links.stream().anyMatch(HeldLink::signedOnThisConnection);
    }

    boolean isConnected() {
        return links.stream().anyMatch(HeldLink::admitted);
    }

    /** Adds the nodes to a cause, and puts what they need before its advice. */
    Problem addTo(Problem why, String transition) {
        return why.and("; " + cause(), Advice.of(advice(), transition, why.advice()));
    }

    String cause() {
        return nodes() + (certain ? " got" : " may have got") + " the validator's vote at height " + height
                + (contested ? ", and no other node can get that vote signed" : "");
    }

    Advice advice() {
        boolean several = links.stream().map(HeldVote::node).distinct().count() > 1;
        Advice keep = Advice.of(nodes() + " must pass the vote on. " + (isConnected() ? "Keep" : "Start")
                + (several ? " these nodes" : " this node")
                + (isConnected() ? " running" : "")
                + ". If a node with the vote is cut off from the other validators, fix its peers. It must not be wiped or"
                + " synced again before another validator has the vote");
        return isConnected() ? keep : keep.then(Remedy.startNode(chainId));
    }

    private String nodes() {
        return links.stream().map(HeldVote::node).distinct().sorted().collect(Collectors.joining(" and "));
    }

    /** The links of several members to one address are one node, unless the address is local to each. */
    private static String node(HeldLink link) {
        if (link.relayed()) {
            return "the node behind relay " + link.holder().name();
        }
        String address = link.link().validator();
        return "the node at " + address + (address.contains(link.nodeHost()) ? "" : " on " + link.nodeHost());
    }

    private static boolean isRefused(HeldLink link, long height, Set<ReasonCode> reasons) {
        return link.unsigned()
                        .filter(last -> last.refused() && reasons.contains(last.reasonCode()))
                        .isPresent()
                && link.asked().filter(at -> at.height() == height).isPresent();
    }

    private static boolean isVoteAt(long height, HeightRoundStep at) {
        return at.height() == height && at.step() != Step.PROPOSAL && !at.endsHeight();
    }
}
