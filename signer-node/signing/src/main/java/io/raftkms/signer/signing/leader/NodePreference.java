package io.raftkms.signer.signing.leader;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides how long a request waits for another node of the same key. The first request for a position wins, so a bad
 * node could otherwise spend the position on nil, or on a block that it cannot send. This class has no clock and no
 * thread, and never refuses. Not thread-safe.
 *
 * <p>A node is <em>in step</em> if it asked to precommit the previous or the current block, no later than {@link
 * #limit} after the first node. A request waits only for a connected node that is in step and has not reached the
 * request's position yet.
 *
 * <table>
 *   <caption>For which of those nodes a request waits</caption>
 *   <tr><td>a vote for a block<td>none
 *   <tr><td>a vote for nil<td>any, because that node may have the block
 *   <tr><td>a proposal<td>a node that has been in step on one connection for longer than the sender
 * </table>
 *
 * <p>After a request has waited for a node in vain, nothing waits for that node until it sends a request again.
 */
final class NodePreference {
    /** Well inside the node's deadline of 5 s, and below the 0.5 s at which the alert for slow signatures begins. */
    static final Duration LONGEST = Duration.ofMillis(400);

    private static final Duration SHORTEST = Duration.ofMillis(50);

    /** The limit is this fraction of the block time, because chains with short blocks also have short timeouts. */
    private static final int PARTS_OF_BLOCK = 4;

    /** The number of nodes, and of heights, that are remembered. */
    private static final int KEPT = 16;

    private static final long NO_HEIGHT = Long.MIN_VALUE;

    private final Map<String, Node> nodes = new LinkedHashMap<>(KEPT, 0.75f, true);
    /** For each height, when the first precommit for a block was requested. */
    private final Map<Long, Long> precommitNanos = new LinkedHashMap<>();

    /**
     * A vote or proposal that a node asks for.
     *
     * @param link the link of that node; several nodes can share the link of a relay
     * @param connection changes when the node restarts
     */
    record Ask(String node, String link, long connection, HeightRoundStep at, boolean nil) {}

    private static final class Node {
        Ask last;
        boolean awaitedInVain;
        long inStepAt = NO_HEIGHT;
        long inStepSinceNanos;

        boolean isInStep(long height) {
            return inStepAt == height || inStepAt == height - 1;
        }
    }

    /**
     * Records a request, and returns the longest time for which it waits; zero if it is answered at once.
     *
     * @param connected whether a node may still be connected to a link
     */
    Duration asked(Ask ask, long nowNanos, Predicate<String> connected) {
        record(ask, nowNanos);
        return awaitedBy(ask).stream().anyMatch(node -> connected.test(node.last.link()))
                ? limit(ask.at().height())
                : Duration.ZERO;
    }

    /** A request has waited for its whole limit. */
    void waitedInVain(Ask ask) {
        awaitedBy(ask).forEach(node -> node.awaitedInVain = true);
    }

    private void record(Ask ask, long nowNanos) {
        Node node = nodes.computeIfAbsent(ask.node(), name -> new Node());
        forgetOldest(nodes);
        if (node.last != null && node.last.connection() != ask.connection()) {
            node.inStepAt = NO_HEIGHT;
        }
        node.last = ask;
        node.awaitedInVain = false;
        if (ask.at().step() != Step.PRECOMMIT || ask.nil()) {
            return;
        }
        long height = ask.at().height();
        long firstNanos = precommitNanos.computeIfAbsent(height, first -> nowNanos);
        forgetOldest(precommitNanos);
        if (nowNanos - firstNanos <= limit(height).toNanos()) {
            if (!node.isInStep(height)) {
                node.inStepSinceNanos = nowNanos;
            }
            node.inStepAt = height;
        }
    }

    private List<Node> awaitedBy(Ask ask) {
        boolean proposal = ask.at().step() == Step.PROPOSAL;
        if (!proposal && !ask.nil()) {
            return List.of();
        }
        long height = ask.at().height();
        Node sender = nodes.get(ask.node());
        boolean yieldsToAll = !proposal || sender == null || !sender.isInStep(height);
        return nodes.values().stream()
                .filter(other -> other != sender && other.isInStep(height) && !other.awaitedInVain)
                .filter(other -> other.last.at().compareTo(ask.at()) < 0)
                .filter(other -> yieldsToAll || other.inStepSinceNanos - sender.inStepSinceNanos < 0)
                .toList();
    }

    /** A quarter of the last block time. Until that is known, the chain is taken to be slow. */
    private Duration limit(long height) {
        Long last = precommitNanos.get(height - 1);
        Long before = precommitNanos.get(height - 2);
        long nanos = last == null || before == null ? LONGEST.toNanos() : (last - before) / PARTS_OF_BLOCK;
        return Duration.ofNanos(Math.max(SHORTEST.toNanos(), Math.min(LONGEST.toNanos(), nanos)));
    }

    private static void forgetOldest(Map<?, ?> kept) {
        if (kept.size() > KEPT) {
            kept.remove(kept.keySet().iterator().next());
        }
    }
}
