package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.Stretch;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The weeks of all chains, from this member's files and from the other members. Each line is read once,
 * and each member is asked for each gap once. Members send sums instead of pages, because these calls
 * share their connections with signatures.
 *
 * <p>Thread-safe. Answers to other members take no lock, because two members may be asking each other.
 */
@NullMarked
final class SharedWeek {
    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** A reply begins no further chain after this time. */
    private static final Duration REPLY_WORK = Duration.ofMillis(500);

    /** For each other member. The next report continues with what is left. */
    private static final Duration FILLING = Duration.ofSeconds(15);

    private static final int REPLY_BYTES = 128 * 1024;
    private static final int GAPS_IN_A_CALL = 500;

    /** About an hour of one-second blocks. After a restart, only so many bytes of a chain's pages must be read again. */
    private static final int MOST_UNSUMMED = 16 * 1024;

    /** If the disk hangs, further questions get no answer. */
    private static final int WAITING_QUESTIONS = 8;

    private final ClusterMember member;
    private final PageFiles files;
    private final SharedRecord pages;
    private final Function<String, BlockRecord> unstored;
    private final LongSupplier nanoTime;
    private final Map<String, Known> known = new TreeMap<>();

    /** The weeks by chain id, and the members that have not fully contributed to them. */
    record Collected(Map<String, ChainWeek> weeks, List<String> unreachable) {}

    private record Asked(MemberId member, long to, long afterMs) {}

    private static final class Known {
        final ChainWeek week;
        final Map<String, Long> read;
        final Set<Asked> inVain = new HashSet<>();

        /** Their causes can still change, so they are never added to the week that is kept. */
        final List<BlockPage> unstored = new ArrayList<>();

        /** The bytes of pages that were read since the sums were stored. */
        long unsummed;

        Known(PageFiles.Sums stored) {
            week = new ChainWeek(stored.stretches());
            read = new HashMap<>(stored.read());
        }

        List<Stretch.Gap> gapsFor(MemberId other, long sinceMs) {
            return week.gaps(sinceMs).stream()
                    .filter(gap -> !inVain.contains(new Asked(other, gap.to(), gap.afterMs())))
                    .toList();
        }

        void hasAllOf(MemberId other, long sinceMs) {
            inVain.removeIf(asked -> asked.member().equals(other));
            week.gaps(sinceMs).stream()
                    .filter(gap -> !gap.open())
                    .forEach(gap -> inVain.add(new Asked(other, gap.to(), gap.afterMs())));
        }
    }

    /** @param unstored the newest blocks of a chain, if this member leads */
    SharedWeek(
            ClusterMember member,
            PageFiles files,
            SharedRecord pages,
            Function<String, BlockRecord> unstored,
            LongSupplier nanoTime) {
        this.member = member;
        this.files = files;
        this.pages = pages;
        this.unstored = unstored;
        this.nanoTime = nanoTime;
    }

    void serve(PeerDispatcher calls) {
        Executor thread = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(WAITING_QUESTIONS),
                DaemonThreads.named("missed-week"),
                new ThreadPoolExecutor.DiscardPolicy());
        calls.serve(
                PeerCalls.STRETCHES, (_, question) -> CompletableFuture.supplyAsync(() -> answer(question), thread));
    }

    /** @param silent the names of members that are not worth waiting for */
    synchronized Collected collect(List<String> chainIds, long sinceMs, Set<String> silent) {
        Set<String> unreachable = new TreeSet<>();
        known.keySet().retainAll(Set.copyOf(chainIds));
        for (String chainId : chainIds) {
            if (!readOwn(chainId, sinceMs)) {
                unreachable.add(member.self().name());
            }
            Known chain = Objects.requireNonNull(known.get(chainId));
            chain.unstored.clear();
            chain.unstored.addAll(unstored.apply(chainId).pages());
        }
        for (MemberId other : pages.others().toList()) {
            if (silent.contains(other.name()) || !fillFrom(other, sinceMs)) {
                unreachable.add(other.name());
            }
        }
        Map<String, ChainWeek> weeks = new HashMap<>();
        known.forEach((chainId, chain) -> {
            ChainWeek week = new ChainWeek(chain.week.stretches());
            week.add(chain.unstored);
            week.addDrafts(pages.drafts(chainId));
            weeks.put(chainId, week);
        });
        return new Collected(weeks, List.copyOf(unreachable));
    }

    /** Returns whether this member's files could be read. */
    synchronized boolean readOwn(String chainId, long sinceMs) {
        Known chain = known.computeIfAbsent(chainId, _ -> new Known(files.sums(chainId)));
        try {
            chain.unsummed += files.readNew(chainId, chain.read, chain.week::add);
            if (chain.unsummed >= MOST_UNSUMMED) {
                files.store(chainId, new PageFiles.Sums(chain.read, chain.week.stretches()));
                chain.unsummed = 0;
            }
            return true;
        } catch (IOException _) {
            return false;
        } finally {
            chain.week.forgetBefore(sinceMs);
        }
    }

    /** Returns whether the other member has nothing more to add. */
    private boolean fillFrom(MemberId other, long sinceMs) {
        long began = nanoTime.getAsLong();
        Map<String, Known> waiting = new TreeMap<>(known);
        boolean progress = true;
        while (progress && !waiting.isEmpty() && !isOver(began, FILLING)) {
            PeerCalls.Stretches reply = PeerCalls.STRETCHES
                    .ask(member, other, question(waiting, other, sinceMs), ANSWER)
                    .exceptionally(_ -> new PeerCalls.Stretches(List.of()))
                    .join();
            if (reply == null || reply.filled() == null) {
                return false;
            }
            progress = false;
            for (PeerCalls.Filled filled : reply.filled()) {
                Known chain = waiting.get(filled.chainId());
                if (chain != null) {
                    progress |= chain.week.fill(filled.stretches()) || filled.complete();
                    if (filled.complete()) {
                        chain.unstored.addAll(filled.unstored());
                        chain.hasAllOf(other, sinceMs);
                        waiting.remove(filled.chainId());
                    }
                }
            }
        }
        return waiting.isEmpty();
    }

    private static PeerCalls.AskedStretches question(Map<String, Known> waiting, MemberId other, long sinceMs) {
        Map<String, List<Stretch.Gap>> asked = new TreeMap<>();
        int count = 0;
        for (Map.Entry<String, Known> chain : waiting.entrySet()) {
            if (count < GAPS_IN_A_CALL) {
                List<Stretch.Gap> gaps = chain.getValue().gapsFor(other, sinceMs);
                asked.put(chain.getKey(), gaps);
                count += gaps.size();
            }
        }
        return new PeerCalls.AskedStretches(asked);
    }

    /** Answers for as many chains as fit into one reply, and leaves out a chain whose files cannot be read. */
    PeerCalls.Stretches answer(PeerCalls.AskedStretches question) {
        long began = nanoTime.getAsLong();
        List<PeerCalls.Filled> filled = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<String, List<Stretch.Gap>> chain : question.gaps().entrySet()) {
            List<Stretch.Gap> gaps = chain.getValue();
            ChainWeek found = new ChainWeek(List.of());
            try {
                files.readGaps(chain.getKey(), gaps, read -> found.add(read, gaps));
            } catch (IOException _) {
                continue;
            }
            List<Stretch> all = found.stretches();
            int fitting = 0;
            while (fitting < all.size() && bytes < REPLY_BYTES) {
                bytes += AdminJson.bytes(all.get(fitting++)).length;
            }
            List<BlockPage> newest = unstored.apply(chain.getKey()).pages().stream()
                    .filter(page -> gaps.stream().anyMatch(gap -> gap.open() && page.timeMs() > gap.afterMs()))
                    .map(BlockPage::withoutDetails)
                    .toList();
            bytes += AdminJson.bytes(newest).length;
            filled.add(new PeerCalls.Filled(chain.getKey(), all.subList(0, fitting), newest, fitting == all.size()));
            if (bytes >= REPLY_BYTES || isOver(began, REPLY_WORK)) {
                break;
            }
        }
        return new PeerCalls.Stretches(filled);
    }

    private boolean isOver(long beganNanos, Duration limit) {
        return nanoTime.getAsLong() - beganNanos > limit.toNanos();
    }
}
