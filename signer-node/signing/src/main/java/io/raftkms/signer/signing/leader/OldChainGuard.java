package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps one of several nodes from undoing a lowering. A node that was forgotten when its chain was reset still asks for
 * the old heights, and one signature would raise the mark above the whole new chain. Thread-safe.
 *
 * <table>
 *   <caption>A request that is nearer to the mark before the lowering than to the present mark, because the forgotten node
 *     may have lagged. The first matching row applies</caption>
 *   <tr><td>the mark is within {@link #NEAR} heights of the request, or has passed the old mark<td>allowed
 *   <tr><td>a second node asks for such a height, while the mark stays where it is<td>allowed: the chain is there
 *   <tr><td>the mark has not moved for a second per skipped height, or for {@link #LONGEST}<td>allowed: the chain may
 *       have got there while the other node was down
 *   <tr><td>otherwise<td>refused
 * </table>
 */
@NullMarked
final class OldChainGuard {
    static final int NEAR = 3;
    static final Duration LONGEST = Duration.ofMinutes(10);

    /** The first such request since the lowering, or since the mark last moved. */
    private record First(long lowering, long markHeight, String node, long nanos) {}

    private final Map<KeyId, First> firsts = new HashMap<>();

    synchronized boolean refuses(KeyState key, String node, long height, long nowNanos) {
        long mark = key.mark().height();
        Lowering lowering = key.lowering().orElse(null);
        if (lowering == null
                || key.pause().isPresent()
                || height - mark < lowering.from().height() - height
                || mark >= lowering.from().height()
                || height - mark <= NEAR) {
            return false;
        }
        First first = firsts.get(key.key());
        if (first == null || first.lowering() != lowering.index() || first.markHeight() != mark) {
            first = new First(lowering.index(), mark, node, nowNanos);
            firsts.put(key.key(), first);
        }
        long waitedSeconds = Duration.ofNanos(nowNanos - first.nanos()).toSeconds();
        return first.node().equals(node) && waitedSeconds < Math.min(height - mark, LONGEST.toSeconds());
    }
}
