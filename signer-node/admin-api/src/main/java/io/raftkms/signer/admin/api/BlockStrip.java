package io.raftkms.signer.admin.api;

import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The last blocks of one chain. The JSON form is final: fields may be added, but never changed or removed.
 *
 * @param height of the last mark
 * @param marks one {@link BlockMark#symbol} for each block, the oldest first
 * @param ageMs how long ago a commit was last read
 */
@NullMarked
public record BlockStrip(String chainId, long height, String marks, long ageMs) {
    public static final int LENGTH = 100;

    /** The {@link #LENGTH} blocks up to a height, or fewer on a younger chain. */
    public static BlockStrip of(String chainId, long height, LongFunction<BlockMark> markAt, long ageMs) {
        StringBuilder marks = new StringBuilder();
        for (long below = Math.min(Math.max(height, 0), LENGTH) - 1; below >= 0; below--) {
            marks.append(markAt.apply(height - below).symbol());
        }
        return new BlockStrip(chainId, height, marks.toString(), ageMs);
    }

    /** Not seen for a block outside the strip. */
    public BlockMark at(long block) {
        long below = height - block;
        return below < 0 || below >= marks.length()
                ? BlockMark.NOT_SEEN
                : BlockMark.of(marks.charAt(marks.length() - 1 - (int) below));
    }
}
