package io.raftkms.signer.daemon.chain;

import io.raftkms.signer.admin.api.PreparedNode;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Notices when a node of a prepared chain stops. In a takeover, the operator stops the node before the key is enrolled,
 * so the ledger shows nothing of a takeover that was interrupted there. Nobody dials the signer port of a prepared chain,
 * so only RPC can tell. Every member asks, so that a new leader loses nothing.
 */
public final class PreparedNodes {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** One lost call is no silence. A node that has answered before is asked again without waiting for the interval. */
    static final int SILENT_AFTER = 3;

    private static final Duration CALL = Duration.ofSeconds(3);

    private final ChainReaders readers;
    private final Predicate<String> isPrepared;
    private final LongSupplier nanoTime;
    private final ChainTasks tasks;
    private final Map<RpcSources, Node> nodes = new ConcurrentHashMap<>();

    /**
     * @param isPrepared by chain id
     * @param threads runs the calls to nodes, which may take seconds
     */
    public PreparedNodes(ChainReaders readers, Predicate<String> isPrepared, LongSupplier nanoTime, Executor threads) {
        this.readers = readers;
        this.isPrepared = isPrepared;
        this.nanoTime = nanoTime;
        this.tasks = new ChainTasks("the check of a prepared chain's node", threads);
    }

    /** Asks the nodes that are due. Called every second by one thread. */
    public void check() {
        // A standby or an independent RPC node must not hide the node that was stopped.
        List<RpcSources> wanted = readers.all(chain -> isPrepared.test(chain.id())).stream()
                .flatMap(chain -> chain.eachNode().stream())
                .toList();
        nodes.keySet().retainAll(wanted);

        for (RpcSources source : wanted) {
            try {
                Node node = nodes.computeIfAbsent(source, one -> new Node(readers.reader(one, CALL)));
                if (node.isDue()) {
                    tasks.start(source.chainId() + ", node " + node.rpc, node::ask);
                }
            } catch (IllegalArgumentException _) {
                // The commit watch reports it.
            }
        }
    }

    /** The nodes that have answered at least once. Calls no node, and any thread may ask. */
    public List<PreparedNode> answered() {
        return nodes.values().stream()
                .filter(node -> node.answered)
                .map(node -> new PreparedNode(node.rpc.chainId(), node.rpc.toString(), node.failures >= SILENT_AFTER))
                .toList();
    }

    /** Only one task at a time writes to it. */
    private final class Node {
        private final ChainRpc rpc;
        private volatile boolean answered;
        private volatile int failures;
        private volatile long dueNanos = nanoTime.getAsLong();

        Node(ChainRpc rpc) {
            this.rpc = rpc;
        }

        boolean isDue() {
            return nanoTime.getAsLong() - dueNanos >= 0;
        }

        void ask() throws InterruptedException {
            int failed = 0;
            try {
                rpc.status();
            } catch (IOException _) {
                failed = Math.min(failures + 1, SILENT_AFTER);
            }
            failures = failed;
            if (failed == 0) {
                answered = true;
            }
            boolean inDoubt = answered && failed > 0 && failed < SILENT_AFTER;
            dueNanos = nanoTime.getAsLong() + (inDoubt ? 0 : INTERVAL.toNanos());
        }
    }
}
