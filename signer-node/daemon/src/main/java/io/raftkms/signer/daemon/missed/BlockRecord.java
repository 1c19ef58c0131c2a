package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Pages of one chain, from any members and leaders, joined so that each height appears at most once. Immutable. */
@NullMarked
final class BlockRecord {
    static final BlockRecord EMPTY = new BlockRecord(List.of());

    private final List<BlockPage> pages;

    /** A page replaces everything older from its first height on, because the chain may have been restarted there. */
    BlockRecord(List<BlockPage> given) {
        Deque<BlockPage> kept = new ArrayDeque<>();
        given.stream()
                .sorted(Comparator.comparingLong(BlockPage::timeMs)
                        .thenComparingLong(BlockPage::to)
                        .reversed())
                .forEachOrdered(page -> page.within(
                                1,
                                kept.isEmpty()
                                        ? Long.MAX_VALUE
                                        : kept.getFirst().from() - 1)
                        .ifPresent(kept::addFirst));
        pages = List.copyOf(kept);
    }

    BlockRecord plus(List<BlockPage> more) {
        return new BlockRecord(Stream.concat(pages.stream(), more.stream()).toList());
    }

    /** Adds the parts of these pages that are higher and newer than the end of this record. */
    BlockRecord followedBy(List<BlockPage> drafts) {
        return plus(last().map(end -> drafts.stream()
                        .filter(page -> page.timeMs() > end.timeMs())
                        .flatMap(page -> page.within(end.to() + 1, Long.MAX_VALUE).stream())
                        .toList())
                .orElse(drafts));
    }

    BlockRecord within(HeightRange range) {
        return new BlockRecord(pages.stream()
                .flatMap(page -> page.within(range.from(), range.to()).stream())
                .toList());
    }

    /** In the order of their heights. */
    List<BlockPage> pages() {
        return pages;
    }

    Optional<BlockPage> last() {
        return pages.isEmpty() ? Optional.empty() : Optional.of(pages.getLast());
    }

    /** The parts of a range for which there is no page. */
    List<HeightRange> gaps(HeightRange range) {
        List<HeightRange> gaps = new ArrayList<>();
        long next = range.from();
        for (BlockPage page : within(range).pages) {
            gaps.add(new HeightRange(next, page.from() - 1));
            next = page.to() + 1;
        }
        gaps.add(new HeightRange(next, range.to()));
        gaps.removeIf(gap -> gap.from() > gap.to());
        return gaps;
    }

    /**
     * The heights below which these pages may lack a rollback: the last one before each page that repeats heights of the page
     * before it in time. A member that has missed some pages still has the discarded blocks there.
     */
    static List<HeightRange> belowRepeats(List<BlockPage> given) {
        List<BlockPage> byTime = given.stream()
                .distinct()
                .sorted(Comparator.comparingLong(BlockPage::timeMs))
                .toList();
        return IntStream.range(1, byTime.size())
                .filter(at -> byTime.get(at).from() <= byTime.get(at - 1).to())
                .mapToObj(at -> byTime.get(at).from() - 1)
                .map(height -> new HeightRange(height, height))
                .toList();
    }

    long count(Predicate<BlockMark> counted) {
        return pages.stream()
                .mapToLong(page -> LongStream.rangeClosed(page.from(), page.to())
                        .mapToObj(page::at)
                        .filter(counted)
                        .count())
                .sum();
    }

    /** The misses and the gaps within a range. */
    List<Miss> rows(HeightRange range) {
        return joined(Stream.concat(
                        within(range).pages.stream().flatMap(page -> page.misses().stream()),
                        gaps(range).stream().map(gap -> Miss.notSeen(gap.from(), gap.to())))
                .toList());
    }

    /** Puts neighbours with one cause into one row, and sorts the rows by height. */
    static List<Miss> joined(List<Miss> misses) {
        Deque<Miss> rows = new ArrayDeque<>();
        misses.stream()
                .sorted(Comparator.comparing(Miss::kind).thenComparingLong(Miss::from))
                .forEachOrdered(miss -> rows.addLast(
                        !rows.isEmpty() && miss.continues(rows.getLast())
                                ? rows.removeLast().plus(miss)
                                : miss));
        return rows.stream().sorted(Comparator.comparingLong(Miss::from)).toList();
    }

    /**
     * Adds the causes to a strip, and the blocks that its reader has not seen. The record also overrules a vote that the reader
     * saw in an earlier term, because the chain may have been rolled back since.
     */
    BlockStrip complete(BlockStrip strip) {
        Map<Long, BlockMark> marks = new HashMap<>();
        Map<Long, String> causes = new HashMap<>();
        for (BlockPage page : within(new HeightRange(strip.height() - BlockStrip.LENGTH + 1, strip.height())).pages) {
            for (long height = page.from(); height <= page.to(); height++) {
                marks.put(height, page.at(height));
                for (Miss miss : page.misses()) {
                    if (miss.kind().equals(Miss.BLOCK) && miss.from() <= height && height <= miss.to()) {
                        causes.put(height, miss.cause());
                    }
                }
            }
        }
        return BlockStrip.of(
                        strip.chainId(),
                        strip.height(),
                        height -> better(strip.at(height), marks.getOrDefault(height, BlockMark.NOT_SEEN)),
                        strip.ageMs())
                .with(causes);
    }

    /** Only a block that was read live shows who proposed it. */
    private static BlockMark better(BlockMark read, BlockMark recorded) {
        return recorded == BlockMark.NOT_SEEN || (read.hasVote() && recorded.hasVote()) ? read : recorded;
    }
}
