package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.PreparedNode;
import java.util.List;
import java.util.Optional;

/**
 * Why a prepared chain needs attention. It needs none while its old signer can be taken to sign, and a takeover could
 * begin.
 *
 * <table>
 * <caption>The first row that applies</caption>
 * <tr><td>a member lacks the key<td>supply the key, then take over
 * <tr><td>it continues a chain that this cluster has sealed and removed<td>finish the rename
 * <tr><td>RPC reports another chain id<td>{@link ChainIdMismatch}
 * <tr><td>a node has answered a member, and now answers none<td>repeat the takeover
 * </table>
 */
record PreparedTroubles(ClusterReport report, ChainEvidence chain) {
    Optional<Problem> find() {
        return new DefinedTroubles(report, chain)
                .withoutKey(ChainState.PREPARED.seen(headline(), NextStep.takeOver(chain.id())))
                .or(this::renamed)
                .or(this::otherChain)
                .or(this::silentNode);
    }

    /** The line of the chain, whether or not it needs attention. */
    Problem why() {
        return find().orElseGet(() -> ChainState.PREPARED.seen(headline(), NextStep.takeOver(chain.id())));
    }

    private String headline() {
        return "chain " + chain.id() + " is prepared";
    }

    private Optional<Problem> renamed() {
        return report.procedures()
                .flatMap(facts -> facts.renamed().stream())
                .filter(one -> one.chainId().equals(chain.id()))
                .findFirst()
                .map(one -> {
                    Remedy rename = Remedy.run("chain rename").with(one.oldId(), chain.id());
                    return ChainState.PREPARED.because(
                            headline(),
                            headline() + ", and its key has stopped signing as " + one.oldId(),
                            one.hasNodes()
                                    ? Advice.of(
                                            "if a rename was interrupted, repeat ",
                                            rename.asOptional(),
                                            ". Otherwise run: ",
                                            NextStep.takeOver(chain.id()))
                                    : Advice.of(
                                            "the chain has no node. If a rename was interrupted, repeat it: ", rename));
                });
    }

    private Optional<Problem> otherChain() {
        return chain.observed().map(ChainObservation::otherChain).map(other -> {
            boolean configured = ChainIdMismatch.isConfigured(report, other.reported());
            return ChainState.PREPARED.because(
                    headline(),
                    headline() + ", but " + other.seen(chain.id()),
                    "keep the old signer running. ",
                    ChainIdMismatch.inOneLine(ChainIdMismatch.ofRpc(chain.id(), other, configured)));
        });
    }

    private Optional<Problem> silentNode() {
        List<PreparedNode> seen = report.procedures()
                .flatMap(facts -> facts.nodes().stream())
                .filter(node -> node.chainId().equals(chain.id()))
                .toList();
        return seen.stream()
                .map(PreparedNode::node)
                .filter(node ->
                        seen.stream().filter(one -> one.node().equals(node)).allMatch(PreparedNode::silent))
                .sorted()
                .findFirst()
                .map(node -> ChainState.PREPARED.because(
                        headline(),
                        headline() + ", but its node " + node + " no longer answers, so the validator may be down",
                        "if no takeover has begun, check the node. If you have stopped the node for a"
                                + " takeover, finish that takeover, or repeat it: ",
                        NextStep.takeOver(chain.id())));
    }
}
