package io.raftkms.signer.simulator;

import static io.raftkms.signer.simulator.Probe.BLOCK_A;
import static io.raftkms.signer.simulator.Probe.precommit;
import static io.raftkms.signer.simulator.Probe.prevote;
import static io.raftkms.signer.simulator.Probe.proposal;

import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.network.SimulatedNode;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.simulator.ConformanceList.Check;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks what a fork signs besides votes and proposals, and what a broken node must not obtain in that way. The
 * requests come from the network's {@link SimulatedNode}; a network without such requests has no checks here.
 */
final class NetworkChecks {
    private static final String ANY_CHAIN = "any-chain";

    private NetworkChecks() {}

    static List<Check> of(Network network) {
        List<Check> checks = new ArrayList<>();
        if (!network.node().extras(ANY_CHAIN, 1).isEmpty()) {
            checks.add(Check.of("network's requests before a proposal", NetworkChecks::extras));
        }
        if (!network.node().forbidden(ANY_CHAIN, 1).isEmpty()) {
            // A node's own key file signs all of these.
            checks.add(Check.of("network's requests that are not allowed", NetworkChecks::forbidden)
                    .promisedByRaftkms());
        }
        return checks;
    }

    /** A node asks again if it proposes in a later round of the same height. */
    private static void extras(Probe probe) throws Exception {
        probe.signed(precommit(probe.height(), 0, BLOCK_A));
        long height = probe.height();
        for (int round = 0; round < 2; round++) {
            for (PrivvalRequest extra : probe.node().extras(height)) {
                probe.signed(probe.node(), extra);
            }
            probe.signed(proposal(height, round, -1, BLOCK_A));
            probe.signed(prevote(height, round, BLOCK_A));
        }
    }

    private static void forbidden(Probe probe) throws Exception {
        SimulatedValidator node = probe.node();
        long height = probe.height();
        probe.signed(prevote(height, 0, BLOCK_A));
        for (PrivvalRequest request : node.network().node().forbidden(node.chainId(), height)) {
            probe.refused(node.signUnchanged(request, Probe.TRIES));
        }
        probe.signed(precommit(probe.height(), 0, BLOCK_A));
    }
}
