package io.raftkms.signer.signing.leader;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.WeakVotes.Losses;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides how long a request waits for another node of the same key. The first request for a position wins, so a bad
/// node could otherwise spend the position on nil, or on a block that it cannot send. This class has no clock and no
/// thread, and never refuses. Not thread-safe.
///
/// A node is _in step_ if it asked to precommit the previous or the current block, no later than [#limit] after the
/// first node. A request waits only for a connected node that is in step and has not reached the request's position
/// yet.
///
/// For which of those nodes a request waits:
///
/// | request            | waits for                                                                              |
/// |--------------------|----------------------------------------------------------------------------------------|
/// | a vote for a block | none                                                                                   |
/// | a vote for nil     | any, because that node may have the block                                              |
/// | a proposal         | a node that has been in step on one connection for longer than the sender. A node that |
/// |                    |   yields comes last                                                                    |
///
/// A node that [yields][WeakVotes] waits longer with the kind of vote that keeps losing: up to its [#patience], and for
/// every connected node that has asked at this or the previous height. The vote is held instead of refused, because a
/// node never repeats a refused request, and the chain needs the vote if the other node has died.
///
/// After a request has waited for a node in vain, nothing waits for that node until it sends a request again.
final class NodePreference {
    /** Well inside the node's deadline of 5 s, and below the 0.5 s at which the alert for slow signatures begins. */
    static final Duration LONGEST = Duration.ofMillis(400);

    /** The node gets no answer after the hold time, and asks again. A second failure would look like an outage. */
    static final Duration LONGEST_YIELD = HoldLimits.HOLD.multipliedBy(2).minusMillis(500);

    private static final Duration SHORTEST = Duration.ofMillis(50);

    /** The limit is this fraction of the block time, because chains with short blocks also have short timeouts. */
    private static final int PARTS_OF_BLOCK = 4;

    /** The number of nodes, and of heights, that are remembered. */
    private static final int KEPT = 16;

    private static final long NO_HEIGHT = Long.MIN_VALUE;

    private final Map<String, Node> nodes = new LinkedHashMap<>(KEPT, 0.75f, true);
    /** For each height, when the first precommit for a block was requested. */
    private final Map<Long, Long> precommitNanos = new LinkedHashMap<>();

    private final WeakVotes weakVotes = new WeakVotes();

    /** What a request would give the chain, from the least to the most. */
    enum Content {
        NIL,
        /** A precommit for a block with an empty extension, as every node sends on a chain without extensions. */
        NO_EXTENSION,
        FULL
    }

    /**
     * A vote or proposal that a node asks for.
     *
     * @param link the link of that node; several nodes can share the link of a relay
     * @param connection changes when the node restarts
     */
    record Ask(String node, String link, long connection, HeightRoundStep at, Content content) {
        boolean beats(Ask other) {
            return content.compareTo(other.content) > 0;
        }
    }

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
     * Returns how much longer a recorded request waits at most; zero or less if it is answered now.
     *
     * @param sinceNanos when the request arrived
     * @param connected whether a node may still be connected to a link
     */
    Duration waitLeft(Ask ask, long sinceNanos, long nowNanos, Predicate<String> connected) {
        Duration limit = limit(ask.at().height());
        Optional<Losses> losses = weakVotes.against(ask);
        Optional<Long> beatenNanos = losses.flatMap(_ -> weakVotes.beatenNanos(ask));
        if (beatenNanos.isPresent()) {
            // The better vote gets a head start, because the chain keeps the first extension that arrives.
            return limit.minusNanos(nowNanos - beatenNanos.get());
        }
        if (awaitedBy(ask).stream().noneMatch(node -> connected.test(node.last.link()))) {
            return Duration.ZERO;
        }
        return losses.map(found -> patience(ask, found.lead())).orElse(limit).minusNanos(nowNanos - sinceNanos);
    }

    boolean yields(Ask ask) {
        return weakVotes.against(ask).isPresent();
    }

    /** The last losing vote of each kind, of each node that yields. */
    List<Ask> yielding() {
        long newest = nodes.values().stream()
                .mapToLong(node -> node.last.at().height())
                .max()
                .orElse(0);
        return weakVotes.yielding(newest).stream().map(Losses::last).toList();
    }

    /** A request has waited for its whole limit. */
    void waitedInVain(Ask ask) {
        awaitedBy(ask).forEach(node -> node.awaitedInVain = true);
    }

    void record(Ask ask, long nowNanos) {
        Node node = nodes.computeIfAbsent(ask.node(), _ -> new Node());
        forgetOldest(nodes);
        if (node.last != null && node.last.connection() != ask.connection()) {
            node.inStepAt = NO_HEIGHT;
        }
        node.last = ask;
        node.awaitedInVain = false;
        weakVotes.record(ask, nowNanos, this::isWorthTheWait);
        if (ask.at().step() != Step.PRECOMMIT || ask.content() == Content.NIL) {
            return;
        }
        long height = ask.at().height();
        long firstNanos = precommitNanos.computeIfAbsent(height, _ -> nowNanos);
        forgetOldest(precommitNanos);
        if (nowNanos - firstNanos <= limit(height).toNanos()) {
            if (!node.isInStep(height)) {
                node.inStepSinceNanos = nowNanos;
            }
            node.inStepAt = height;
        }
    }

    /** A node that lags must not make the faster node yield. */
    private boolean isWorthTheWait(Ask weak, Duration lead) {
        Node sender = nodes.get(weak.node());
        return weak.content() == Content.NIL
                ? sender != null && sender.last.at().height() == weak.at().height()
                : lead.compareTo(patience(weak, lead)) <= 0;
    }

    private List<Node> awaitedBy(Ask ask) {
        boolean proposal = ask.at().step() == Step.PROPOSAL;
        boolean yields = yields(ask);
        if (!proposal && !yields && ask.content() != Content.NIL) {
            return List.of();
        }
        long height = ask.at().height();
        Node sender = nodes.get(ask.node());
        List<String> comeLast = weakVotes.yielding(height).stream()
                .map(losses -> losses.last().node())
                .toList();
        boolean yieldsToAll = !proposal || sender == null || !sender.isInStep(height) || comeLast.contains(ask.node());
        return nodes.values().stream()
                .filter(other -> other != sender && !other.awaitedInVain)
                .filter(other -> yields ? other.last.at().height() >= height - 1 : other.isInStep(height))
                .filter(other -> other.last.at().compareTo(ask.at()) < 0)
                .filter(other -> !proposal || !comeLast.contains(other.last.node()))
                .filter(other -> yieldsToAll || other.inStepSinceNanos - sender.inStepSinceNanos < 0)
                .toList();
    }

    /** A quarter of the last block time. Until that is known, the chain is taken to be slow. */
    private Duration limit(long height) {
        return within(blockNanos(height) / PARTS_OF_BLOCK, LONGEST);
    }

    /**
     * The last block time for a nil vote, and only the {@link #limit} for an empty extension, whose precommit must arrive
     * within the chain's {@code timeout_commit}. After a failed round, the lead counts too, because it grows with the timeouts of each round.
     */
    private Duration patience(Ask ask, Duration lead) {
        long block = blockNanos(ask.at().height());
        if (ask.content() != Content.NIL) {
            return limit(ask.at().height());
        }
        return within(ask.at().round() == 0 ? block : Math.max(block, 2 * lead.toNanos()), LONGEST_YIELD);
    }

    private long blockNanos(long height) {
        Long last = precommitNanos.get(height - 1);
        Long before = precommitNanos.get(height - 2);
        return last == null || before == null ? LONGEST.toNanos() * PARTS_OF_BLOCK : last - before;
    }

    private static Duration within(long nanos, Duration longest) {
        return Duration.ofNanos(Math.clamp(nanos, SHORTEST.toNanos(), longest.toNanos()));
    }

    static void forgetOldest(Map<?, ?> kept) {
        if (kept.size() > KEPT) {
            kept.remove(kept.keySet().iterator().next());
        }
    }
}
