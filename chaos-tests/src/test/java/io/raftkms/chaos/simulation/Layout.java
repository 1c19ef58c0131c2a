package io.raftkms.chaos.simulation;

import java.util.Random;

/**
 * The validator's nodes, and where the cluster can read the chain.
 *
 * @param relayedRpc whether the relay of each node reads that node's RPC
 * @param independentRpc whether the chain's {@code rpc} names a node that is not the validator's
 */
record Layout(int nodes, boolean relayedRpc, boolean independentRpc) {
    static final Layout ONE_NODE = new Layout(1, true, false);
    static final Layout TWO_NODES = new Layout(2, true, false);
    static final Layout ONLY_INDEPENDENT_RPC = new Layout(1, false, true);

    static Layout pick(Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> ONLY_INDEPENDENT_RPC;
            case 1 -> new Layout(1, true, true);
            case 2 -> new Layout(2, true, true);
            case 3, 4 -> ONE_NODE;
            default -> TWO_NODES;
        };
    }

    @Override
    public String toString() {
        return nodes
                + (nodes == 1 ? " node" : " nodes")
                + (relayedRpc ? " + relayed RPC" : "")
                + (independentRpc ? " + independent RPC" : "");
    }
}
