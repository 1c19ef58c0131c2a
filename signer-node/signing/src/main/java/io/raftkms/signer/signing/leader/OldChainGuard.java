package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Keeps one of several nodes from undoing a lowering. A node that was forgotten when its chain was reset still asks
/// for the old heights, and one signature would raise the mark above the whole new chain. Thread-safe.
///
/// The chain may never reach the old mark, for example if it was mistyped. So the guard relaxes and ends with the
/// heights that the mark has advanced since the lowering. The ledger has that number, so every leader counts alike.
///
/// A request after a lowering; the first matching row applies:
///
/// | situation                                                                | result                                |
/// |--------------------------------------------------------------------------|---------------------------------------|
/// | the mark has passed the old mark, or has advanced by [#ENDED] heights    | allowed                               |
/// | the mark is within [#NEAR] heights of the request                        | allowed                               |
/// | the mark has advanced by [#SETTLED] heights, and is within as many of    | allowed: a healthy standby can be     |
/// |   the request                                                            |   that far ahead of a slow node, and  |
/// |                                                                          |   a forgotten node costs at most      |
/// |                                                                          |   these heights                       |
/// | another node has asked to vote for a block near the mark, within [#LIVE] | refused: the chain is there, because  |
/// |                                                                          |   a node that only catches up asks    |
/// |                                                                          |   for nil                             |
/// | the request is nearer to the mark than to the old mark                   | allowed                               |
/// | a second node asks for such a height, while the mark stays where it is   | allowed: the chain is there           |
/// | the mark has not moved for a second per skipped height, or for           | allowed: the chain may have got there |
/// |   [#LONGEST]                                                             |   while the other node was down       |
/// | otherwise                                                                | refused                               |
@NullMarked
final class OldChainGuard {
    static final int NEAR = 3;
    static final int SETTLED = 100;
    /** About a day on a fast chain. Until then, the status names a forgotten node that keeps asking. */
    static final int ENDED = 100_000;

    static final Duration LONGEST = Duration.ofMinutes(10);
    static final Duration LIVE = Duration.ofSeconds(30);

    /** The first such request since the lowering, or since the mark last moved. */
    private record First(long lowering, long markHeight, String node, long nanos) {}

    /** The last request to vote for a block near the mark. */
    private record BlockVote(long lowering, String node, long nanos) {}

    private final Map<KeyId, First> firsts = new HashMap<>();
    private final Map<KeyId, BlockVote> blockVotes = new HashMap<>();

    synchronized boolean refuses(KeyState key, String node, long height, boolean votesForBlock, long nowNanos) {
        long mark = key.mark().height();
        Lowering lowering = key.lowering().orElse(null);
        if (lowering == null
                || key.pause().isPresent()
                || mark >= lowering.from().height()) {
            return false;
        }
        long advanced = mark - lowering.to().height();
        if (advanced >= ENDED) {
            return false;
        }
        if (height - mark <= (advanced < SETTLED ? NEAR : SETTLED)) {
            if (votesForBlock && height >= mark) {
                blockVotes.put(key.key(), new BlockVote(lowering.index(), node, nowNanos));
            }
            return false;
        }
        BlockVote last = blockVotes.get(key.key());
        if (last != null
                && last.lowering() == lowering.index()
                && !last.node().equals(node)
                && nowNanos - last.nanos() < LIVE.toNanos()) {
            return true;
        }
        if (height - mark < lowering.from().height() - height) {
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
