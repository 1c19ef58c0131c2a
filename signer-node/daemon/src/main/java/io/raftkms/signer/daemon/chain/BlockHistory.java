package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.marks.rpc.Commit;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The marks of the last commits that this member has read on one chain. They outlast its leadership and a change of the
 * chain's settings, so that {@link ClusterBlocks} can join what successive leaders saw. Safe for several threads.
 */
@NullMarked
final class BlockHistory {
    private final String chainId;
    private final LongSupplier nanoTime;
    private final Takeovers takeovers;
    private final TreeMap<Long, BlockMark> marks = new TreeMap<>();
    private final Deque<ReadBlock> untaken = new ArrayDeque<>();
    private Map<KeyId, Optional<Lowering>> lowerings = Map.of();
    private List<KeyState> sealed = List.of();
    private Instant highestTime = Instant.MIN;
    private long readNanos;

    BlockHistory(String chainId, LongSupplier nanoTime) {
        this.chainId = chainId;
        this.nanoTime = nanoTime;
        this.takeovers = new Takeovers(nanoTime);
    }

    Takeovers takeovers() {
        return takeovers;
    }

    /**
     * Forgets the blocks when the chain has no key that signs here, and when a mark is lowered. A lowering is all that a
     * follower learns of a chain that starts again at an earlier height.
     *
     * @param keys this chain's keys in the ledger, also the sealed ones
     */
    synchronized void follow(List<KeyState> keys) {
        takeovers.follow(keys);
        Map<KeyId, Optional<Lowering>> now = new HashMap<>();
        keys.stream().filter(key -> !key.sealed()).forEach(key -> now.put(key.key(), key.lowering()));
        boolean lowered = now.entrySet().stream()
                .anyMatch(key -> !key.getValue().equals(lowerings.getOrDefault(key.getKey(), key.getValue())));
        if (now.isEmpty() || lowered) {
            forget();
        }
        lowerings = now;
        sealed = keys.stream().filter(KeyState::sealed).toList();
    }

    /** @param keys those that sign here, after they have counted the commit */
    synchronized void add(Commit commit, Collection<WatchedKey> keys) {
        if (keys.isEmpty()) {
            return;
        }
        Map<KeyId, BlockMark> ofKeys = new TreeMap<>();
        keys.forEach(key -> ofKeys.put(key.key(), mark(commit, key)));
        // A rotation seals the old key before the commits of its last blocks are read.
        for (KeyState old : sealed) {
            String address = ReadBlock.address(old.key());
            if (commit.height() <= old.mark().height() && commit.signers().contains(address)) {
                ofKeys.put(old.key(), ReadBlock.markOf(commit, address, false));
            }
        }
        ReadBlock block = ReadBlock.of(commit, ofKeys);
        if (!marks.isEmpty() && replacesMarks(commit)) {
            forget();
        }
        marks.put(commit.height(), block.mark());
        highestTime = commit.height() == marks.lastKey() ? commit.time() : highestTime;
        marks.headMap(marks.lastKey() - BlockStrip.LENGTH, true).clear();
        readNanos = nanoTime.getAsLong();
        untaken.addLast(block);
        if (untaken.size() > BlockStrip.LENGTH) {
            untaken.removeFirst();
        }
    }

    /** Blocks from the end of an earlier term may still be untaken. The recorder reads again what it lacks. */
    private void forget() {
        marks.clear();
        untaken.clear();
    }

    /** Whether the higher blocks were those of a chain that was rolled back, or of a node that was wrong. */
    private boolean replacesMarks(Commit commit) {
        long below = marks.lastKey() - commit.height();
        return below >= BlockStrip.LENGTH || (below >= 0 && commit.time().isAfter(highestTime));
    }

    /** The blocks that were added since the last call. */
    synchronized List<ReadBlock> take() {
        List<ReadBlock> taken = List.copyOf(untaken);
        untaken.clear();
        return taken;
    }

    private static BlockMark mark(Commit commit, WatchedKey key) {
        BlockMark mark = ReadBlock.markOf(commit, key.address(), key.isOutsideTheSet());
        return mark == BlockMark.SIGNED && key.hasProposed(commit) ? BlockMark.PROPOSED : mark;
    }

    /** Empty until a commit has been read. */
    synchronized Optional<BlockStrip> strip() {
        return marks.isEmpty()
                ? Optional.empty()
                : Optional.of(BlockStrip.of(
                        chainId,
                        marks.lastKey(),
                        height -> marks.getOrDefault(height, BlockMark.NOT_SEEN),
                        TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - readNanos)));
    }
}
