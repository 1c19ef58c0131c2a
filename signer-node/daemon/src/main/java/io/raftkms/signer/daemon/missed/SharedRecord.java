package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The record as the members keep it together. Each stores the pages that reach it, and fills its gaps from the others on request.
 *
 * <p>A miss is shown before it is stored. So the leader also sends drafts, which each member shows until the record has their
 * blocks. A new leader does not continue from a draft, but judges those blocks again.
 */
@NullMarked
final class SharedRecord {
    private static final Duration ANSWER = Duration.ofSeconds(3);

    /** With one more page, a reply still fits into a message between members. */
    private static final int REPLY_BYTES = 256 * 1024;

    private static final int DRAFTED_BLOCKS = 1000;
    private static final int MOST_GAPS = 1000;
    private static final int MOST_REPLIES = 200;

    private final ClusterMember member;
    private final PageFiles files;
    private final Function<String, BlockRecord> unstored;
    private final Executor disk;
    private final Map<String, BlockRecord> drafts = new ConcurrentHashMap<>();

    /** A record, and the members that have not contributed to it. */
    record Collected(BlockRecord record, List<String> unreachable) {}

    /** @param unstored the newest blocks of a chain, if this member leads */
    SharedRecord(ClusterMember member, PageFiles files, Function<String, BlockRecord> unstored, Executor disk) {
        this.member = member;
        this.files = files;
        this.unstored = unstored;
        this.disk = disk;
    }

    void serve(PeerDispatcher calls) {
        calls.serve(PeerCalls.STORE_PAGE, (_, page) -> keep(page));
        calls.serve(PeerCalls.DRAFT_PAGE, (_, page) -> keepDraft(page));
        calls.serve(
                PeerCalls.PAGES,
                (_, question) -> CompletableFuture.supplyAsync(() -> own(question, REPLY_BYTES), disk));
    }

    /** Returns at once. */
    void store(BlockPage page) {
        others().forEach(other -> PeerCalls.STORE_PAGE.ask(member, other, page, ANSWER));
        keep(page);
    }

    private CompletableFuture<Boolean> keep(BlockPage page) {
        if (isEnrolled(page.chainId())) {
            disk.execute(() -> files.append(page));
        }
        return CompletableFuture.completedFuture(true);
    }

    private boolean isEnrolled(String chainId) {
        return !member.ledger().keysOf(chainId).isEmpty();
    }

    /** Returns at once. */
    void draft(BlockPage page) {
        others().forEach(other -> PeerCalls.DRAFT_PAGE.ask(member, other, page, ANSWER));
        keepDraft(page);
    }

    private CompletableFuture<Boolean> keepDraft(BlockPage page) {
        if (isEnrolled(page.chainId())) {
            HeightRange recent = new HeightRange(Math.max(1, page.to() - DRAFTED_BLOCKS), HeightRange.ALL.to());
            drafts.merge(
                    page.chainId(),
                    new BlockRecord(List.of(page)),
                    (old, fresh) -> fresh.plus(old.within(recent).pages()));
        }
        return CompletableFuture.completedFuture(true);
    }

    /** Only the parts above the end of the record count. */
    List<BlockPage> drafts(String chainId) {
        return drafts.getOrDefault(chainId, BlockRecord.EMPTY).pages();
    }

    /** Enough of the newest pages for a strip. Waits for the other members. */
    BlockRecord latest(String chainId) {
        PeerCalls.AskedPages question =
                new PeerCalls.AskedPages(chainId, List.of(HeightRange.ALL), BlockStrip.LENGTH, true);
        List<CompletableFuture<Optional<List<BlockPage>>>> asked =
                others().map(other -> ask(other, question)).toList();
        return new BlockRecord(Stream.concat(
                        Stream.ofNullable(own(question, REPLY_BYTES).pages()),
                        asked.stream().flatMap(reply -> reply.join().stream()))
                .flatMap(List::stream)
                .toList());
    }

    /** Waits for the other members. Only a single height comes with its details. */
    Collected collect(String chainId, HeightRange range) {
        Function<List<HeightRange>, PeerCalls.AskedPages> question = gaps -> new PeerCalls.AskedPages(
                chainId,
                gaps.subList(Math.max(0, gaps.size() - MOST_GAPS), gaps.size()),
                Long.MAX_VALUE,
                range.from() == range.to());
        List<String> unreachable = new ArrayList<>();
        List<BlockPage> own =
                own(question.apply(List.of(range)), Long.MAX_VALUE).pages();
        if (own == null) {
            unreachable.add(member.self().name());
        }
        List<BlockPage> all = new ArrayList<>(own == null ? List.of() : own);
        for (MemberId other : others().toList()) {
            List<HeightRange> asked = List.of();
            if (range.to() == HeightRange.ALL.to()) {
                // After a rollback, the newest pages are below the end of this member's record, and so in no gap.
                Optional<List<BlockPage>> newest = ask(
                                other, new PeerCalls.AskedPages(chainId, List.of(range), 1, false))
                        .join();
                if (newest.isEmpty()) {
                    unreachable.add(other.name());
                    continue;
                }
                all.addAll(newest.get());
            }
            for (int replies = 0; replies < MOST_REPLIES; replies++) {
                List<HeightRange> gaps = doubtful(all, range);
                if (gaps.isEmpty() || gaps.equals(asked)) {
                    break;
                }
                asked = gaps;
                Optional<List<BlockPage>> pages =
                        ask(other, question.apply(gaps)).join();
                pages.ifPresent(all::addAll);
                if (pages.isEmpty()) {
                    unreachable.add(other.name());
                }
            }
        }
        return new Collected(new BlockRecord(all).followedBy(drafts(chainId)).within(range), unreachable);
    }

    /** The heights for which another member may have a page, or a newer one from after a rollback. In ascending order. */
    private static List<HeightRange> doubtful(List<BlockPage> pages, HeightRange range) {
        Stream<HeightRange> gaps = new BlockRecord(pages)
                .gaps(range).stream().map(gap -> new HeightRange(Math.max(range.from(), gap.from() - 1), gap.to()));
        return Stream.concat(gaps, BlockRecord.belowRepeats(pages).stream())
                .filter(heights -> heights.from() >= range.from())
                .sorted(Comparator.comparingLong(HeightRange::from))
                .toList();
    }

    private CompletableFuture<Optional<List<BlockPage>>> ask(MemberId other, PeerCalls.AskedPages question) {
        return PeerCalls.PAGES
                .ask(member, other, question, ANSWER)
                .handle((reply, _) -> Optional.ofNullable(reply).map(PeerCalls.Pages::pages));
    }

    private PeerCalls.Pages own(PeerCalls.AskedPages question, long mostBytes) {
        List<BlockPage> found = new ArrayList<>();
        AtomicLong blocks = new AtomicLong();
        AtomicLong bytes = new AtomicLong();
        Predicate<BlockPage> reader = page -> {
            if (page.touches(question.heights())) {
                BlockPage sent = question.details() ? page : page.withoutDetails();
                found.add(sent);
                blocks.addAndGet(sent.marks().length());
                bytes.addAndGet(mostBytes == Long.MAX_VALUE ? 0 : AdminJson.bytes(sent).length);
            }
            return blocks.get() < question.blocks() && bytes.get() < mostBytes;
        };
        try {
            if (unstored.apply(question.chainId()).pages().stream()
                    .sorted(Comparator.comparingLong(BlockPage::from).reversed())
                    .allMatch(reader)) {
                files.read(question.chainId(), reader);
            }
            return new PeerCalls.Pages(found);
        } catch (IOException _) {
            return new PeerCalls.Pages(null);
        }
    }

    Stream<MemberId> others() {
        return member.group().ids().stream()
                .filter(id -> !id.equals(member.self()))
                .sorted(Comparator.comparing(MemberId::name));
    }
}
