package io.raftkms.signer.admin.api;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The record of some consecutive blocks of a chain, as members exchange and store it. Stored pages must stay readable.
 *
 * @param marks one {@link BlockMark#symbol} for each block
 * @param timeMs of the last block by the chain's clock. It orders the pages of a chain that was restarted at a lower height
 */
@NullMarked
public record BlockPage(String chainId, long from, String marks, long timeMs, List<Miss> misses) {
    public BlockPage {
        Objects.requireNonNull(chainId);
        if (from < 1 || marks.isEmpty() || from > Long.MAX_VALUE - marks.length()) {
            throw new IllegalArgumentException("the page has no valid heights");
        }
        misses = List.copyOf(misses);
    }

    public long to() {
        return from + marks.length() - 1;
    }

    /** Not seen for a block outside the page. */
    public BlockMark at(long height) {
        return height < from || height > to() ? BlockMark.NOT_SEEN : BlockMark.of(marks.charAt((int) (height - from)));
    }

    public long count(BlockMark mark) {
        char symbol = mark.symbol();
        long count = 0;
        for (int at = 0; at < marks.length(); at++) {
            count += marks.charAt(at) == symbol ? 1 : 0;
        }
        return count;
    }

    public boolean touches(List<HeightRange> ranges) {
        return ranges.stream().anyMatch(range -> from <= range.to() && range.from() <= to());
    }

    /** The part within these heights, if there is one. */
    public Optional<BlockPage> within(long lowest, long highest) {
        long first = Math.max(from, lowest);
        long last = Math.min(to(), highest);
        if (first == from && last == to()) {
            return Optional.of(this);
        }
        return first > last
                ? Optional.empty()
                : Optional.of(new BlockPage(
                        chainId,
                        first,
                        marks.substring((int) (first - from), (int) (last - from + 1)),
                        timeMs,
                        misses.stream()
                                .flatMap(miss -> miss.within(first, last).stream())
                                .toList()));
    }

    public BlockPage withoutDetails() {
        return new BlockPage(
                chainId,
                from,
                marks,
                timeMs,
                misses.stream().map(Miss::withoutDetails).toList());
    }
}
