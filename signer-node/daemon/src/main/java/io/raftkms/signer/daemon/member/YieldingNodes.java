package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.signing.leader.RequestTurns.Yielding;
import org.jspecify.annotations.NullMarked;

/** Words the leader's finding that a node votes worse than another node of its chain. */
@NullMarked
final class YieldingNodes {
    private static final String RELAY = RelayIdentity.commonName("");

    private YieldingNodes() {}

    static Problem warning(Yielding node) {
        String relay = node.link().startsWith(RELAY) ? node.link().substring(RELAY.length()) : null;
        String name =
                "the node of " + node.chainId() + (relay == null ? " at " + node.link() : " behind relay " + relay);
        Problem problem = node.votesNil()
                ? ProblemKind.STANDBY_UNFIT.seen(
                        name + " keeps voting for nil before another node votes for the block, so its nil votes wait",
                        "give all nodes the same timeouts under [consensus] in config.toml, above all timeout_commit,"
                                + " and restart this node. If they are equal, check this node's peers and its log")
                : ProblemKind.STANDBY_UNFIT.seen(
                        name + " keeps sending empty vote extensions while another node fills them, so its precommits"
                                + " wait",
                        "run the same sidecars, such as the price oracle, beside every node, and compare the nodes'"
                                + " app.toml");
        return problem.ofChain(node.chainId()).ofRelay(relay);
    }
}
