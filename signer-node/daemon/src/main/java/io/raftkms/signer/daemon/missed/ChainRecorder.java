package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.daemon.chain.ReadBlock;
import io.raftkms.signer.marks.evidence.RetryPause;
import io.raftkms.signer.marks.rpc.ChainRpc;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Writes the record of one chain while this member leads. It continues where the last leader's record ends, and reads the blocks
 * in between. One thread at a time calls {@link #advance}.
 *
 * <p>The request that explains a miss often arrives only when the fault is over. So a cause is shown within seconds, but it is stored,
 * counted and logged only when the validator votes again, or after {@link #SETTLE_MS}.
 *
 * <p>After a rollback of the chain, the record continues at the first block that was replaced, which {@link RecordEnd} finds.
 * A newer page replaces the older ones above it, so a node that is wrong could erase or hide the record. Therefore a block is
 * ignored if it is dated in the future, or if it is far below both the record's end and the mark.
 */
@NullMarked
final class ChainRecorder {
    static final long SETTLE_MS = 30_000;
    static final int VOTES_AFTER = 3;

    /** Older blocks stay unseen after an interruption. */
    static final int MOST_BEHIND = 3_600;

    /** Further misses of one run are stored without their details. */
    static final int DETAILED = 30;

    /** How far the validators' clocks may be ahead of both this member's and the node's. */
    static final long CLOCK_MARGIN_MS = 600_000;

    private static final long ASK_MS = 3_000;

    /** Until the journals of the relay and the other members have arrived. */
    private static final long JOURNALS_MS = 1_500;

    private static final int READ_ATTEMPTS = 6;
    private static final int PAGE_BLOCKS = 200;

    /** The node and the other members. Calls may take seconds. */
    interface Sources {
        /** Whether the other members may be asked now. All chains share one limit, and another for reads. */
        boolean mayAsk();

        boolean mayRead();

        /** This member's wall clock. */
        long clockMs();

        /** The time in the newest vote that the cluster has signed, which is by the node's clock; 0 if there is none. */
        long signedMs();

        /** The lowest mark of the chain's keys. */
        long markHeight();

        boolean isInTakeover(ReadBlock block);

        /** The end of the record, from all members that answer. */
        BlockRecord latest();

        ReadBlock read(long height) throws IOException, InterruptedException;

        /** The node's oldest block, if it has pruned this one. */
        OptionalLong earliestAbove(long height) throws InterruptedException;

        /** Of every member with keys. One that does not answer has {@link Observations#NONE}. */
        List<Observations> observe(long fromHeight);

        void store(BlockPage page);

        /** Lets the members show a page that is not stored yet, also after a change of the leader. */
        void draft(BlockPage page);
    }

    private record Pending(ReadBlock block, long sinceMs) {}

    private record Judged(ReadBlock block, List<Miss> misses) {}

    private final String chainId;
    private final Sources sources;
    private final LongSupplier nowMs;
    private final RetryPause retry;
    private final ChainPace pace = new ChainPace();
    /** The first and last moment of each time in which RPC showed the validator's node syncing. */
    private final TreeMap<Long, Long> syncing = new TreeMap<>();

    private final TreeMap<Long, ReadBlock> ahead = new TreeMap<>();
    private final Deque<Pending> pending = new ArrayDeque<>();
    private final Deque<ReadBlock> earlier = new ArrayDeque<>();
    private final List<Judged> settled = new ArrayList<>();
    private List<Judged> provisional = List.of();
    private List<Miss> drafted = List.of();
    private Optional<MissJudge.Fault> fault = Optional.empty();
    private BlockRecord stored = BlockRecord.EMPTY;
    private volatile BlockRecord recent = BlockRecord.EMPTY;
    /** The next height to take; 0 before the first block. */
    private long next;

    private RecordEnd taken = RecordEnd.NONE;
    /** Whether a rollback was looked for since the last block was taken. */
    private boolean searched;
    /** The last height that was recorded before the latest rollback. */
    private long abandonedTo;
    /** By the chain's clock. Earlier requests were for the blocks that a rollback has discarded. */
    private OptionalLong rolledBackMs = OptionalLong.empty();
    /** This member's clock minus the chain's. A block can be read late, so the smallest difference counts. */
    private long readOffsetMs = Long.MAX_VALUE;

    /** The most by which the node's clock was seen to be ahead of this member's. */
    private long clockBehindMs;

    private long missedInARow;
    private boolean wasSyncing;
    private long askedMs;
    private long storedMs;

    ChainRecorder(String chainId, Sources sources, LongSupplier nowMs) {
        this.chainId = chainId;
        this.sources = sources;
        this.nowMs = nowMs;
        this.retry = new RetryPause(() -> TimeUnit.MILLISECONDS.toNanos(nowMs.getAsLong()));
        // The first page is stored at once, so that a later leader knows where the record began.
        this.storedMs = nowMs.getAsLong() - SETTLE_MS;
        this.askedMs = storedMs;
    }

    /** The last blocks, including those that are not stored yet. Any thread may ask. */
    BlockRecord recent() {
        return recent;
    }

    /**
     * @param blocks those that the commit watch has read since the last call
     * @param isSyncing whether RPC shows the validator's node syncing now
     */
    void advance(List<ReadBlock> blocks, boolean isSyncing) throws InterruptedException {
        noteSyncing(isSyncing);
        List<ReadBlock> read =
                blocks.stream().filter(block -> !isInFuture(block)).toList();
        if (next == 0) {
            // Blocks that are dropped here will be read again, because they follow the end of the record.
            if (read.isEmpty() || !sources.mayAsk()) {
                return;
            }
            resume(read.getFirst());
        }
        read.forEach(this::offer);
        takeInOrder();
        judge(false);
        boolean runEnded = missedInARow == 0
                && settled.stream().anyMatch(one -> !one.misses().isEmpty());
        if (nowMs.getAsLong() - storedMs >= (runEnded ? ASK_MS : SETTLE_MS)) {
            store();
        }
        List<BlockPage> unstored =
                pages(Stream.concat(settled.stream(), provisional.stream()).toList());
        draft(unstored.stream().map(BlockPage::withoutDetails).toList());
        recent = stored.plus(unstored);
    }

    private void draft(List<BlockPage> pages) {
        List<Miss> misses =
                pages.stream().flatMap(page -> page.misses().stream()).toList();
        if (!misses.isEmpty() && !misses.equals(drafted)) {
            pages.forEach(sources::draft);
        }
        drafted = misses;
    }

    private boolean isInFuture(ReadBlock block) {
        long aheadMs = block.timeMs() - sources.clockMs();
        if (aheadMs > CLOCK_MARGIN_MS) {
            clockBehindMs = Math.max(clockBehindMs, sources.signedMs() - sources.clockMs());
        }
        return aheadMs > CLOCK_MARGIN_MS + clockBehindMs;
    }

    private void noteSyncing(boolean isSyncing) {
        if (isSyncing) {
            syncing.put(wasSyncing ? syncing.lastKey() : nowMs.getAsLong(), nowMs.getAsLong());
        }
        wasSyncing = isSyncing;
        if (syncing.size() > Timeline.KEPT) {
            syncing.pollFirstEntry();
        }
    }

    private void resume(ReadBlock first) throws InterruptedException {
        stored = sources.latest();
        next = stored.last().map(page -> page.to() + 1).orElse(first.height());
        taken = stored.last().map(RecordEnd::of).orElse(RecordEnd.NONE);
        // The node may still be catching up after the last stored miss.
        long endMs = nowMs.getAsLong() - (first.timeMs() - taken.timeMs());
        fault = stored.rows(new HeightRange(next - 1, next - 1)).stream()
                .map(miss -> new MissJudge.Fault(MissCause.ofWord(miss.cause()), endMs - SETTLE_MS, endMs))
                .filter(last -> last.isOfSigner() || last.cause() == MissCause.NODE)
                .findFirst();
        if (!first.mark().hasVote() || sources.mayRead()) {
            recallLastVotes();
        }
    }

    private void offer(ReadBlock block) {
        if (block.height() < next - MOST_BEHIND && block.height() < sources.markHeight() - MOST_BEHIND) {
            return;
        }
        if (block.height() < next && taken.isOlderThan(block)) {
            goBackTo(block.height());
            ahead.clear();
            searched = false;
        }
        readOffsetMs = Math.min(readOffsetMs, nowMs.getAsLong() - block.timeMs());
        pace.read(block, nowMs.getAsLong());
        ahead.put(block.height(), block);
        next = Math.max(next, block.height() - MOST_BEHIND);
        ahead.headMap(Math.max(next, block.height() - PAGE_BLOCKS)).clear();
    }

    /** Ends the record of a chain that was rolled back. */
    private void goBackTo(long height) {
        judge(true);
        store();
        stored = stored.within(new HeightRange(1, height - 1));
        // The other members show the discarded blocks until they get a newer page.
        storedMs = nowMs.getAsLong() - SETTLE_MS;
        earlier.clear();
        fault = Optional.empty();
        missedInARow = 0;
        next = height;
    }

    /** Goes back to the first block that a rollback has replaced, if any. Returns false if that has to be tried again. */
    private boolean searchRollback() throws InterruptedException {
        if (!retry.isOver()) {
            return false;
        }
        try {
            long first = taken.firstReplaced(next, sources);
            if (first < next) {
                goBackTo(first);
            }
            searched = true;
        } catch (IOException _) {
            retry.failed();
            searched = retry.failures() >= READ_ATTEMPTS;
        }
        return searched;
    }

    /** If the leader has changed during an outage, only the blocks before it show the usual timing. */
    private void recallLastVotes() throws InterruptedException {
        List<Long> heights = stored.pages().stream()
                .flatMap(page -> LongStream.rangeClosed(page.from(), page.to())
                        .filter(height -> page.at(height).hasVote())
                        .boxed())
                .toList();
        try {
            for (long height : heights.subList(Math.max(0, heights.size() - VOTES_AFTER), heights.size())) {
                earlier.addLast(sources.read(height));
            }
        } catch (IOException _) {
            // The votes after the outage will show the timing.
        }
    }

    private void takeInOrder() throws InterruptedException {
        long deadline = nowMs.getAsLong() + CommitWatch.CHECK_INTERVAL.toMillis();
        while (!ahead.isEmpty()) {
            ReadBlock block = ahead.remove(next);
            if (block == null) {
                if (pending.size() >= PAGE_BLOCKS
                        || nowMs.getAsLong() > deadline
                        || !retry.isOver()
                        || !sources.mayRead()) {
                    return;
                }
                try {
                    block = sources.read(next);
                } catch (IOException _) {
                    skipIfHopeless();
                    return;
                }
                if (isInFuture(block)) {
                    skipIfHopeless();
                    return;
                }
            }
            if (!searched && taken.suggestsRollback(block)) {
                ahead.put(next, block);
                if (!searchRollback()) {
                    return;
                }
                continue;
            }
            retry.reset();
            if (next <= taken.height()) {
                abandonedTo = taken.height();
                rolledBackMs = OptionalLong.of((taken.timeMs() + block.timeMs()) / 2);
            }
            ReadBlock before =
                    pending.isEmpty() ? earlier.peekLast() : pending.getLast().block();
            if (before != null && before.height() == next - 1) {
                pace.proposed(before, block);
            }
            pending.addLast(new Pending(block, nowMs.getAsLong()));
            taken = taken.followedBy(block);
            searched = false;
            next++;
        }
    }

    private void skipIfHopeless() throws InterruptedException {
        retry.failed();
        if (retry.failures() >= READ_ATTEMPTS) {
            next = ahead.firstKey();
        } else {
            sources.earliestAbove(next)
                    .ifPresent(earliest -> next = Math.min(earliest + ChainRpc.PRUNING_MARGIN, ahead.firstKey()));
        }
    }

    /** @param all whether to settle every block now */
    private void judge(boolean all) {
        while (!pending.isEmpty() && !MissJudge.mayHaveMiss(pending.getFirst().block())) {
            fault = Optional.empty();
            settle(List.of());
        }
        List<ReadBlock> blocks = pending.stream()
                .takeWhile(one ->
                        all || !MissJudge.mayHaveMiss(one.block()) || nowMs.getAsLong() - one.sinceMs() >= JOURNALS_MS)
                .map(Pending::block)
                .toList();
        if (blocks.isEmpty()) {
            return;
        }
        List<ReadBlock> known = Stream.concat(pending.stream().map(Pending::block), ahead.values().stream())
                .toList();
        long votesLeft = known.stream().filter(block -> block.mark().hasVote()).count();
        boolean due = (votesLeft >= VOTES_AFTER && pace.isExact()) || nowMs.getAsLong() - askedMs >= ASK_MS;
        if (!all && !(due && sources.mayAsk())) {
            return;
        }
        long from = Objects.requireNonNullElse(earlier.peekFirst(), blocks.getFirst())
                .height();
        long sinceMs = rolledBackMs.isPresent() ? rolledBackMs.getAsLong() + readOffsetMs : Long.MIN_VALUE;
        MissEvidence evidence = new MissEvidence(sources.observe(from), sinceMs);
        askedMs = nowMs.getAsLong();
        pace.learn(List.copyOf(earlier), known, evidence.requests());
        MissJudge judge = new MissJudge(
                evidence,
                pace,
                ms -> syncing.headMap(ms, true).values().stream().anyMatch(end -> ms <= end),
                fault,
                askedMs - JOURNALS_MS);
        Map<Long, ReadBlock> byHeight = new HashMap<>();
        Stream.concat(earlier.stream(), known.stream()).forEach(block -> byHeight.put(block.height(), block));
        provisional = new ArrayList<>();
        for (ReadBlock block : blocks) {
            List<Miss> misses = judge.judge(block, byHeight, sources.isInTakeover(block));
            boolean certain = all
                    || !MissJudge.mayHaveMiss(block)
                    || (votesLeft >= VOTES_AFTER && pace.isExact())
                    || askedMs - pending.getFirst().sinceMs() >= SETTLE_MS;
            if (provisional.isEmpty() && certain) {
                fault = judge.fault();
                settle(misses);
            } else {
                provisional.add(new Judged(block, misses));
            }
            votesLeft -= block.mark().hasVote() ? 1 : 0;
        }
    }

    /** Moves the first pending block to those that will be stored. */
    private void settle(List<Miss> misses) {
        ReadBlock block = pending.removeFirst().block();
        missedInARow = block.mark() == BlockMark.MISSED ? missedInARow + 1 : 0;
        settled.add(new Judged(
                block,
                missedInARow > DETAILED
                        ? misses.stream().map(Miss::withoutDetails).toList()
                        : misses));
        earlier.addLast(block);
        if (earlier.size() > ChainPace.SAMPLES) {
            earlier.removeFirst();
        }
    }

    private void store() {
        if (settled.isEmpty()) {
            return;
        }
        List<BlockPage> pages = pages(settled);
        settled.clear();
        storedMs = nowMs.getAsLong();
        pages.forEach(sources::store);
        stored = stored.plus(pages).within(new HeightRange(next - BlockStrip.LENGTH, next));
    }

    /**
     * Begins a new page at each block that was not seen. Also begins one above the heights that a rollback has repeated,
     * because {@link ChainWeek} takes a page that reaches beyond its newest block for a mere overlap.
     */
    private List<BlockPage> pages(List<Judged> all) {
        List<Judged> seen = all.stream()
                .filter(one -> one.block().mark() != BlockMark.NOT_SEEN)
                .toList();
        List<BlockPage> pages = new ArrayList<>();
        int first = 0;
        for (int end = 1; end <= seen.size(); end++) {
            if (end == seen.size()
                    || end - first == PAGE_BLOCKS
                    || seen.get(end - 1).block().height() == abandonedTo
                    || seen.get(end).block().height()
                            != seen.get(end - 1).block().height() + 1) {
                pages.add(page(seen.subList(first, end)));
                first = end;
            }
        }
        return pages;
    }

    private BlockPage page(List<Judged> blocks) {
        StringBuilder marks = new StringBuilder();
        blocks.forEach(one -> marks.append(one.block().mark().symbol()));
        List<Miss> misses =
                blocks.stream().flatMap(one -> one.misses().stream()).toList();
        List<Miss> brief = BlockRecord.joined(
                misses.stream().filter(miss -> miss.seen() == null).toList());
        return new BlockPage(
                chainId,
                blocks.getFirst().block().height(),
                marks.toString(),
                blocks.getLast().block().timeMs(),
                Stream.concat(misses.stream().filter(miss -> miss.seen() != null), brief.stream())
                        .toList());
    }
}
