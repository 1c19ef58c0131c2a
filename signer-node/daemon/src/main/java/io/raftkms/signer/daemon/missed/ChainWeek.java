package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissRun;
import io.raftkms.signer.admin.api.RecordState;
import io.raftkms.signer.admin.api.Stretch;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One chain's record, added up by the hour. A week has 20,000 pages, but only about 170 stretches, each with a limited number
 * of runs. The counts stay exact. Not thread-safe.
 */
@NullMarked
final class ChainWeek {
    private static final long HOUR_MS = 3_600_000;
    private static final long ASSUMED_BLOCK_MS = 1_000;

    /** A longer time between two blocks was a halt, during which no vote was lost. */
    static final long LONGEST_BLOCK_MS = 30_000;

    /** Beyond this many, a stretch also spans gaps, which are then no longer filled. */
    private static final int MOST_STRETCHES = 600;

    /** Beyond this many in a stretch, the smallest runs are added up. */
    private static final int MOST_RUNS = 16;

    /** More slight runs of one cause in a stretch are added up. */
    private static final int MOST_SLIGHT = 4;

    private final List<Stretch> stretches;

    ChainWeek(List<Stretch> stretches) {
        this.stretches = new ArrayList<>(stretches);
    }

    /** The oldest first. */
    List<Stretch> stretches() {
        return List.copyOf(stretches);
    }

    private @Nullable Stretch last() {
        return stretches.isEmpty() ? null : stretches.getLast();
    }

    /** Adds the blocks that follow the newest one. */
    void add(List<BlockPage> pages) {
        List<BlockPage> sorted = new ArrayList<>(pages);
        sorted.sort(Comparator.comparingLong(BlockPage::timeMs));
        for (BlockPage page : sorted) {
            Stretch last = last();
            if (last != null && page.timeMs() < last.endMs()) {
                continue;
            }
            boolean restarted = last != null && page.to() <= last.to() && page.timeMs() > last.endMs();
            page.within(last == null || restarted ? 1 : last.to() + 1, Long.MAX_VALUE)
                    .ifPresent(rest -> append(sum(rest, last)));
        }
    }

    /** As {@link #add(List)}, but never takes a page for a restart of the chain. */
    void addDrafts(List<BlockPage> drafts) {
        Stretch last = last();
        add(drafts.stream()
                .filter(page -> last == null || page.to() > last.to())
                .toList());
    }

    /** Adds the parts of these pages that are in a gap of another record. */
    void add(List<BlockPage> pages, List<Stretch.Gap> gaps) {
        List<BlockPage> parts = new ArrayList<>();
        for (Stretch.Gap gap : gaps) {
            for (BlockPage page : pages) {
                if (gap.touches(page.timeMs(), page.timeMs())) {
                    page.within(gap.from(), gap.to()).ifPresent(parts::add);
                }
            }
        }
        add(parts);
    }

    /** Takes those of another member's stretches that fit into a gap, and returns whether there were any. */
    boolean fill(List<Stretch> offered) {
        boolean taken = false;
        for (Stretch one : offered) {
            for (int at = stretches.size(); at >= 0; at--) {
                Stretch.Gap gap = gapBefore(at);
                if (gap.from() <= one.from() && one.to() <= gap.to() && gap.touches(one.endMs(), one.endMs())) {
                    stretches.add(at, one);
                    taken = true;
                    break;
                }
            }
        }
        if (taken) {
            List<Stretch> all = stretches();
            stretches.clear();
            all.forEach(this::append);
        }
        return taken;
    }

    /** What other members may have since this time. The last gap is open. */
    List<Stretch.Gap> gaps(long sinceMs) {
        return IntStream.rangeClosed(0, stretches.size())
                .mapToObj(this::gapBefore)
                .filter(gap -> gap.from() <= gap.to() && gap.untilMs() >= sinceMs)
                .toList();
    }

    private Stretch.Gap gapBefore(int index) {
        Stretch before = index == 0 ? null : stretches.get(index - 1);
        long from = before == null ? 1 : before.to() + 1;
        long afterMs = before == null ? 0 : before.endMs();
        if (index == stretches.size()) {
            return new Stretch.Gap(from, Long.MAX_VALUE, afterMs, Long.MAX_VALUE);
        }
        Stretch after = stretches.get(index);
        return new Stretch.Gap(after.from() < from ? 1 : from, after.from() - 1, afterMs, after.endMs());
    }

    /** Keeps one earlier stretch, which shows where a gap begins, or when the record stopped. */
    void forgetBefore(long sinceMs) {
        while (stretches.size() > 1 && stretches.get(1).endMs() < sinceMs) {
            stretches.removeFirst();
        }
    }

    RecordState.@Nullable Newest newest(long nowMs) {
        Stretch last = last();
        return last == null
                ? null
                : new RecordState.Newest(Math.max(0, nowMs - last.endMs()), blockMs(last), last.to());
    }

    /** The losses and the gaps since this time. A run that spans several stretches is joined. */
    List<MissRun> runs(long sinceMs) {
        List<MissRun> runs = new ArrayList<>();
        Stretch before = null;
        for (Stretch one : stretches) {
            if (one.endMs() >= sinceMs) {
                if (before != null && one.from() > before.to() + 1) {
                    join(runs, notSeen(before, one));
                }
                one.runs().forEach(run -> join(runs, run));
            }
            before = one;
        }
        return runs;
    }

    private static MissRun notSeen(Stretch before, Stretch after) {
        return MissRun.of(
                Miss.notSeen(before.to() + 1, after.from() - 1),
                before.endMs(),
                Math.max(before.endMs(), after.startMs()),
                blockMs(before));
    }

    private static long blockMs(Stretch stretch) {
        return Math.min(LONGEST_BLOCK_MS, (stretch.endMs() - stretch.startMs()) / stretch.length());
    }

    private static Stretch sum(BlockPage page, @Nullable Stretch before) {
        int length = page.marks().length();
        long blockMs = ASSUMED_BLOCK_MS;
        long startMs = page.timeMs() - length * blockMs;
        if (before != null && before.to() < page.from()) {
            blockMs = (page.timeMs() - before.endMs()) / (page.to() - before.to());
            startMs = before.endMs() + (page.from() - 1 - before.to()) * blockMs;
        }
        List<MissRun> runs = new ArrayList<>();
        if (!page.misses().isEmpty()) {
            for (Miss miss : page.misses().stream()
                    .sorted(Comparator.comparingLong(Miss::from))
                    .toList()) {
                join(runs, timed(miss, page, Math.min(LONGEST_BLOCK_MS, blockMs)));
            }
        }
        long voted = page.count(BlockMark.SIGNED);
        if (voted < length) {
            voted += page.count(BlockMark.PROPOSED) + page.count(BlockMark.NIL);
        }
        return new Stretch(
                page.from(),
                page.to(),
                startMs,
                page.timeMs(),
                voted,
                voted == length ? 0 : page.count(BlockMark.MISSED),
                voted == length ? 0 : page.count(BlockMark.OUTSIDE),
                runs);
    }

    /** A page has only the times of its last block, and of the first block of each miss. */
    private static MissRun timed(Miss miss, BlockPage page, long blockMs) {
        long following = page.to() - miss.from();
        long startMs = Math.min(page.timeMs(), timeMs(miss).orElse(page.timeMs() - following * blockMs));
        long lastMs = startMs + (page.timeMs() - startMs) * (miss.to() - miss.from()) / Math.max(1, following);
        return MissRun.of(miss, startMs, lastMs + blockMs, blockMs);
    }

    private static Optional<Long> timeMs(Miss miss) {
        try {
            return Optional.ofNullable(miss.time())
                    .map(time -> Instant.parse(time).toEpochMilli());
        } catch (DateTimeException | ArithmeticException _) {
            return Optional.empty();
        }
    }

    private void append(Stretch next) {
        Stretch last = last();
        if (last == null
                || last.endMs() / HOUR_MS != next.endMs() / HOUR_MS
                || next.from() <= last.to()
                || (next.from() > last.to() + 1 && stretches.size() < MOST_STRETCHES)) {
            stretches.add(next);
            return;
        }
        List<MissRun> runs = last.runs();
        if (!next.runs().isEmpty() || next.from() > last.to() + 1) {
            runs = new ArrayList<>(runs);
            if (next.from() > last.to() + 1) {
                join(runs, notSeen(last, next));
            }
            for (MissRun run : next.runs()) {
                join(runs, run);
            }
            thin(runs);
        }
        stretches.set(
                stretches.size() - 1,
                new Stretch(
                        last.from(),
                        next.to(),
                        last.startMs(),
                        next.endMs(),
                        last.voted() + next.voted(),
                        last.missed() + next.missed(),
                        last.outside() + next.outside(),
                        runs));
    }

    /** The run that has grown comes last. */
    private static void join(List<MissRun> runs, MissRun next) {
        for (int at = runs.size() - 1; at >= Math.max(0, runs.size() - MOST_RUNS); at--) {
            if (next.continues(runs.get(at))) {
                runs.add(runs.remove(at).plus(next));
                return;
            }
        }
        runs.add(next);
    }

    /** Spares the last run, which may be the beginning of an outage. */
    private static void thin(List<MissRun> runs) {
        if (runs.size() <= MOST_SLIGHT) {
            return;
        }
        List<MissRun> ended = runs.subList(0, runs.size() - 1);
        Map<String, List<MissRun>> byCause = ended.stream()
                .sorted(Comparator.comparingLong(run -> run.scattered() ? 0 : run.size()))
                .collect(Collectors.groupingBy(ChainWeek::kind));
        for (List<MissRun> alike : byCause.values()) {
            List<MissRun> small = alike.stream()
                    .filter(run -> run.scattered() || run.slight())
                    .toList();
            if (small.size() <= (alike.getFirst().scattered() ? 1 : MOST_SLIGHT)) {
                small = alike.subList(0, ended.size() > MOST_RUNS ? (alike.size() + 1) / 2 : 0);
            }
            if (small.size() > 1) {
                ended.removeAll(small);
                ended.addFirst(small.stream().reduce(MissRun::scatteredWith).orElseThrow());
            }
        }
    }

    /** Only runs of one kind may be added up. */
    static String kind(MissRun run) {
        return run.notSeen() > 0 ? Miss.NOT_SEEN : run.cause();
    }
}
