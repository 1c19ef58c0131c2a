package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.MissRun;
import io.raftkms.signer.admin.api.RecordState;
import io.raftkms.signer.admin.api.Stretch;
import io.raftkms.signer.admin.api.WeekReport;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.RecordStates;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Makes the {@link WeekReport}. However many people ask, one report is made at a time, and they share it. Thread-safe. */
@NullMarked
final class WeekReports {
    static final long PERIOD_MS = Duration.ofHours(6).toMillis();

    /** A week, and the period that has begun. */
    static final int PERIODS = 29;

    private static final Duration REUSED = Duration.ofSeconds(2);

    /** A member that has just started needs its processor time for votes. */
    private static final Duration FIRST_READ = Duration.ofMinutes(2);

    private static final Duration BETWEEN_READS = Duration.ofSeconds(10);

    /** With many chains, the reads follow each other faster, so that all are read within this time. */
    private static final Duration ALL_READ = Duration.ofMinutes(10);

    private final SharedWeek shared;
    private final Predicate<String> hasRpc;
    private final Clock clock;
    private final LongSupplier nanoTime;
    private final Executor threads;
    private @Nullable CompletableFuture<WeekReport> latest;
    private volatile long madeNanos;
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(true);
    private long nextReadNanos;
    private long reads;

    WeekReports(SharedWeek shared, Predicate<String> hasRpc, Clock clock, LongSupplier nanoTime, Executor threads) {
        this.shared = shared;
        this.hasRpc = hasRpc;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.threads = threads;
        this.nextReadNanos = nanoTime.getAsLong() + FIRST_READ.toNanos();
    }

    /** Now and then reads one chain's new lines, so that a report need not read the whole week. Returns at once. */
    synchronized void readAhead(Set<String> chainIds) {
        if (chainIds.isEmpty() || !reading.isDone() || nanoTime.getAsLong() - nextReadNanos < 0) {
            return;
        }
        nextReadNanos = nanoTime.getAsLong() + Math.min(BETWEEN_READS.toNanos(), ALL_READ.toNanos() / chainIds.size());
        String chainId = chainIds.stream().sorted().toList().get((int) (reads++ % chainIds.size()));
        reading = CompletableFuture.supplyAsync(() -> shared.readOwn(chainId, sinceMs(clock.millis())), threads);
    }

    private static long sinceMs(long nowMs) {
        return (nowMs / PERIOD_MS - PERIODS + 1) * PERIOD_MS;
    }

    synchronized CompletableFuture<WeekReport> report(Supplier<CompletableFuture<ClusterReport>> status) {
        if (latest == null || (latest.isDone() && nanoTime.getAsLong() - madeNanos > REUSED.toNanos())) {
            latest = status.get()
                    .thenApplyAsync(now -> make(now.chains(), silent(now)), threads)
                    .whenComplete((_, _) -> madeNanos = nanoTime.getAsLong());
        }
        return latest;
    }

    RecordState.@Nullable Newest newest(BlockRecord record) {
        ChainWeek week = new ChainWeek(List.of());
        week.add(record.pages());
        return week.newest(clock.millis());
    }

    private static Set<String> silent(ClusterReport status) {
        return status.members().stream()
                .filter(member -> !member.reachable())
                .map(ClusterReport.Member::name)
                .collect(Collectors.toSet());
    }

    WeekReport make(List<ChainStatus> statuses, Set<String> silent) {
        long nowMs = clock.millis();
        long sinceMs = sinceMs(nowMs);
        SharedWeek.Collected all =
                shared.collect(statuses.stream().map(ChainStatus::chainId).toList(), sinceMs, silent);
        List<WeekReport.Chain> chains = new ArrayList<>();
        List<Incidents.Hit> hits = new ArrayList<>();
        for (ChainStatus status : statuses) {
            String id = status.chainId();
            ChainWeek week = Objects.requireNonNull(all.weeks().get(id));
            RecordState state = RecordStates.of(status, hasRpc.test(id), week.newest(nowMs));
            List<Stretch> stretches = week.stretches().stream()
                    .filter(one -> one.endMs() >= sinceMs)
                    .toList();
            List<MissRun> runs = week.runs(sinceMs);
            for (MissRun run : runs) {
                Stretch last = stretches.getLast();
                boolean atEnd = run.blocks() > 0 && run.to() == last.to() && run.endMs() >= last.startMs();
                hits.add(new Incidents.Hit(id, run, atEnd && state.state().equals(RecordState.CURRENT)));
            }
            chains.add(new WeekReport.Chain(
                    id,
                    state,
                    stretches.isEmpty()
                            ? null
                            : Incidents.time(
                                    Math.max(sinceMs, stretches.getFirst().startMs())),
                    stretches.stream().mapToLong(Stretch::voted).sum(),
                    stretches.stream().mapToLong(Stretch::missed).sum(),
                    runs.stream().mapToLong(MissRun::proposals).sum(),
                    runs.stream().mapToLong(MissRun::notSeen).sum(),
                    new WeekReport.Periods(
                            byPeriod(stretches, Stretch::voted, sinceMs),
                            byPeriod(stretches, Stretch::missed, sinceMs),
                            byPeriod(stretches, Stretch::outside, sinceMs),
                            notSeen(runs, sinceMs),
                            byPeriod(stretches, WeekReports::ofTakeover, sinceMs))));
        }
        return new WeekReport(
                Incidents.time(sinceMs), PERIOD_MS, chains, Incidents.of(hits, chains.size()), all.unreachable());
    }

    private static List<Long> byPeriod(List<Stretch> stretches, ToLongFunction<Stretch> count, long sinceMs) {
        long[] sums = new long[PERIODS];
        stretches.forEach(one -> sums[period(one.endMs(), sinceMs)] += count.applyAsLong(one));
        return LongStream.of(sums).boxed().toList();
    }

    private static long ofTakeover(Stretch stretch) {
        return stretch.runs().stream()
                .filter(MissRun::ofTakeover)
                .mapToLong(MissRun::blocks)
                .sum();
    }

    /** Spreads each gap evenly over its time. */
    private static List<Long> notSeen(List<MissRun> runs, long sinceMs) {
        long[] sums = new long[PERIODS];
        for (MissRun run : runs) {
            int last = period(run.endMs(), sinceMs);
            long spread = 0;
            for (int at = period(run.startMs(), sinceMs); at < last; at++) {
                double passed =
                        (double) (sinceMs + (at + 1) * PERIOD_MS - run.startMs()) / (run.endMs() - run.startMs());
                long share = Math.round(passed * run.notSeen()) - spread;
                sums[at] += share;
                spread += share;
            }
            sums[last] += run.notSeen() - spread;
        }
        return LongStream.of(sums).boxed().toList();
    }

    private static int period(long ms, long sinceMs) {
        return Math.clamp((ms - sinceMs) / PERIOD_MS, 0, PERIODS - 1);
    }
}
