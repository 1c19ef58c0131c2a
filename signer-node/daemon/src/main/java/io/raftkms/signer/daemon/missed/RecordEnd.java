package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.daemon.chain.ReadBlock;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * The last block of a chain's record, which tells whether the chain was rolled back. Block times only rise, so a block at a
 * recorded height that is newer than the end of the record has replaced the recorded block. This needs no lowered mark, and
 * no leader that has seen the height fall.
 *
 * @param timeMs by the chain's clock
 * @param intervalMs since the block before it; 0 if that is unknown
 */
@NullMarked
record RecordEnd(long height, long timeMs, long intervalMs) {
    static final RecordEnd NONE = new RecordEnd(0, 0, 0);

    /** Two reads of one commit can have different votes, and so a slightly different time. */
    private static final long SAME_COMMIT_MS = 3_000;

    /** Validators cannot restore their data and make the same heights again in less time. */
    private static final long SHORTEST_ROLLBACK_MS = 10_000;

    static RecordEnd of(BlockPage last) {
        return new RecordEnd(last.to(), last.timeMs(), 0);
    }

    RecordEnd followedBy(ReadBlock block) {
        boolean adjacent = height > 0 && block.height() == height + 1;
        return new RecordEnd(block.height(), block.timeMs(), adjacent ? block.timeMs() - timeMs : 0);
    }

    boolean isOlderThan(ReadBlock block) {
        return block.timeMs() > timeMs + (block.height() == height ? SAME_COMMIT_MS : 0);
    }

    /** Whether the block that is to be recorded next repeats a height, or follows a pause that may hide a rollback. */
    boolean suggestsRollback(ReadBlock block) {
        boolean paused = block.timeMs() - timeMs > Math.max(SHORTEST_ROLLBACK_MS, 2 * intervalMs);
        return block.height() <= height || (block.height() == height + 1 && paused);
    }

    /**
     * Returns the lowest height whose block is newer than the record. Without a rollback, this takes one read.
     *
     * @param newer the height of such a block
     */
    long firstReplaced(long newer, ChainRecorder.Sources chain) throws IOException, InterruptedException {
        long low = Math.max(1, newer - ChainRecorder.MOST_BEHIND);
        long high = newer;
        for (long probe = high - 1; low < high; probe = (low + high) / 2) {
            if (isReplaced(probe, chain)) {
                high = probe;
            } else {
                low = probe + 1;
            }
        }
        return high;
    }

    /** A pruned block keeps its record. */
    private boolean isReplaced(long probe, ChainRecorder.Sources chain) throws IOException, InterruptedException {
        try {
            return isOlderThan(chain.read(probe));
        } catch (IOException unreadable) {
            chain.earliestAbove(probe).orElseThrow(() -> unreadable);
            return false;
        }
    }
}
