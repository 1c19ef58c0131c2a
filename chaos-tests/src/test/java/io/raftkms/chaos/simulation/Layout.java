package io.raftkms.chaos.simulation;

import java.util.Random;

/**
 * The validator's nodes, and where the cluster can read the chain.
 *
 * @param relayedRpc whether the relay of each node reads that node's RPC
 * @param independentRpc whether the chain's {@code rpc} names a node that is not the validator's
 * @param addressed how many nodes on direct links the chain's {@code rpc} names
 * @param fromExport whether the history begins before the first block of a chain with a high {@code initial_height}
 */
record Layout(int nodes, boolean relayedRpc, boolean independentRpc, int addressed, boolean fromExport) {
    static final Layout ONE_NODE = new Layout(1, true, false);
    static final Layout TWO_NODES = new Layout(2, true, false);
    static final Layout ONLY_INDEPENDENT_RPC = new Layout(1, false, true);

    Layout(int nodes, boolean relayedRpc, boolean independentRpc) {
        this(nodes, relayedRpc, independentRpc, 0, false);
    }

    static Layout direct(int nodes, int addressed) {
        return new Layout(nodes, false, addressed == 0, addressed, false);
    }

    Layout beforeFirstBlock() {
        return new Layout(nodes, relayedRpc, independentRpc, addressed, true);
    }

    static Layout pick(Random random) {
        Layout links = switch (random.nextInt(10)) {
            case 0 -> ONLY_INDEPENDENT_RPC;
            case 1 -> new Layout(1, true, true);
            case 2 -> new Layout(2, true, true);
            case 3, 4 -> ONE_NODE;
            case 5, 6 -> direct(2, 1);
            case 7 -> direct(2, 2);
            default -> TWO_NODES;
        };
        return random.nextInt(6) == 0 ? links.beforeFirstBlock() : links;
    }

    @Override
    public String toString() {
        return nodes
                + (nodes == 1 ? " node" : " nodes")
                + (relayedRpc ? " + relayed RPC" : "")
                + (independentRpc ? " + independent RPC" : "")
                + (addressed > 0 ? " + RPC of " + addressed : "")
                + (fromExport ? ", from an export" : "");
    }
}
