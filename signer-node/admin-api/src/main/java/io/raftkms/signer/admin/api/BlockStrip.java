package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The last blocks of one chain.
 *
 * @param height of the last mark
 * @param marks one {@link BlockMark#symbol} for each block, the oldest first
 * @param ageMs how long ago a commit was last read
 * @param causes by height, the word of the {@link MissCause} of each missed block that has been judged
 */
@NullMarked
public record BlockStrip(
        String chainId,
        long height,
        String marks,
        long ageMs,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Long, String> causes) {
    public static final int LENGTH = 100;

    public BlockStrip {
        causes = causes == null ? Map.of() : Map.copyOf(causes);
    }

    public BlockStrip(String chainId, long height, String marks, long ageMs) {
        this(chainId, height, marks, ageMs, Map.of());
    }

    /** The same strip, with those of the causes that belong to its missed blocks. */
    public BlockStrip with(Map<Long, String> known) {
        Map<Long, String> own = new HashMap<>(known);
        own.keySet().removeIf(block -> at(block) != BlockMark.MISSED);
        return new BlockStrip(chainId, height, marks, ageMs, own);
    }

    /** The {@link #LENGTH} blocks up to a height, or fewer on a younger chain. */
    public static BlockStrip of(String chainId, long height, LongFunction<BlockMark> markAt, long ageMs) {
        StringBuilder marks = new StringBuilder();
        for (long below = Math.clamp(height, 0, LENGTH) - 1; below >= 0; below--) {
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
