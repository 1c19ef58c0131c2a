package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The sum of up to an hour of a chain's {@link BlockPage}s. Members exchange it as JSON.
 *
 * @param startMs the time of the block before the first, by the chain's clock; an estimate after a gap
 * @param endMs the time of the last block
 */
@NullMarked
public record Stretch(
        long from, long to, long startMs, long endMs, long voted, long missed, long outside, List<MissRun> runs) {
    public Stretch {
        if (from < 1 || to < from) {
            throw new IllegalArgumentException("the stretch has no valid heights");
        }
        runs = List.copyOf(runs);
    }

    public long length() {
        return to - from + 1;
    }

    /**
     * Blocks that a member lacks. The times tell them from those of a chain that was restarted at a lower height.
     *
     * @param afterMs the time of the block before them; 0 if that is unknown
     * @param untilMs no page with any of them has a later time
     */
    public record Gap(long from, long to, long afterMs, long untilMs) {
        /** Whether this is everything after the member's newest block. */
        public boolean open() {
            return to == Long.MAX_VALUE;
        }

        public boolean touches(long earliestMs, long latestMs) {
            return latestMs > afterMs && earliestMs <= untilMs;
        }
    }
}
