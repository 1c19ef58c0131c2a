package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.api.MissedRequest;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.WeekReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.chain.ChainReaders;
import io.raftkms.signer.daemon.chain.ChainTasks;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.daemon.chain.ReadBlock;
import io.raftkms.signer.daemon.chain.SkippedBlocks;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.signing.budget.RateLimit;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A member's part in the record of missed blocks. It runs the recorders while the member leads, and answers questions at any time. */
@NullMarked
public final class MissedBlocks {
    /** A slower answer would shift that member's observations by too much. */
    private static final Duration OBSERVE = Duration.ofSeconds(1);

    /** For all chains together, because these calls share their connections with signatures. */
    private static final int QUESTIONS_A_SECOND = 8;
    /** Under overload, judging the missed blocks must not cause more of them. */
    private static final int IN_OVERLOAD = 1;

    /** If the disk hangs, further pages are dropped. */
    private static final int WAITING_FOR_DISK = 2048;

    private final ClusterMember member;
    private final ChainReaders readers;
    private final CommitWatch commits;
    private final MemberObserver observer;
    private final LongSupplier nanoTime;
    private final Clock clock;
    private final SharedRecord shared;
    private final SharedWeek week;
    private final WeekReports weekReports;
    private final MissAnnouncements announcements;
    private final ThreadPoolExecutor disk = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING_FOR_DISK),
            DaemonThreads.named("missed-files"),
            new ThreadPoolExecutor.DiscardPolicy());
    private final Executor threads = ChainTasks.threads("missed-blocks");
    private final ChainTasks tasks = new ChainTasks("the record of missed blocks", threads);
    private final Map<String, ChainRecorder> recorders = new ConcurrentHashMap<>();
    private final Set<String> counted = new HashSet<>();
    private final RateLimit questions;
    private final RateLimit fewQuestions;
    private long term;

    public MissedBlocks(
            ClusterMember member,
            ChainReaders readers,
            CommitWatch commits,
            MemberObserver observer,
            PageFiles files,
            SignerMetrics metrics,
            LongSupplier nanoTime) {
        this.member = member;
        this.readers = readers;
        this.commits = commits;
        this.observer = observer;
        this.nanoTime = nanoTime;
        this.clock = files.clock();
        this.fewQuestions = new RateLimit(IN_OVERLOAD, IN_OVERLOAD, nanoTime.getAsLong());
        this.questions = new RateLimit(QUESTIONS_A_SECOND, QUESTIONS_A_SECOND, nanoTime.getAsLong());
        this.shared = new SharedRecord(member, files, this::recent, disk);
        this.week = new SharedWeek(member, files, shared, this::recent, nanoTime);
        this.weekReports =
                new WeekReports(week, id -> !readers.sources(id).isEmpty(), files.clock(), nanoTime, threads);
        this.announcements = new MissAnnouncements(metrics);
        commits.countWith(this::complete);
    }

    /** Answers the other members, until the result is closed. */
    public AutoCloseable serve(PeerDispatcher calls) {
        shared.serve(calls);
        week.serve(calls);
        calls.serve(
                PeerCalls.OBSERVATIONS,
                (_, question) -> CompletableFuture.supplyAsync(() -> observer.answer(question), threads));
        return () -> {
            disk.shutdown();
            disk.awaitTermination(1, TimeUnit.SECONDS);
        };
    }

    /** Records what the commit watch has read. Called again and again by one thread. */
    public void check() {
        Leadership now = member.leadership();
        Set<String> watched = commits.watched();
        weekReports.readAhead(watched);
        counted.retainAll(watched);
        watched.stream().filter(counted::add).forEach(announcements::show);
        recorders.keySet().retainAll(now.ready() && now.term() == term ? watched : Set.of());
        term = now.term();
        if (now.ready()) {
            // In a fixed order, the first chains could always use up the limits.
            List<String> shuffled = new ArrayList<>(watched);
            Collections.shuffle(shuffled);
            for (String chainId : shuffled) {
                ChainRecorder recorder = recorders.computeIfAbsent(
                        chainId, id -> new ChainRecorder(id, new Cluster(id, now.term()), this::nowMs));
                tasks.start(chainId, () -> recorder.advance(commits.takeBlocks(chainId), commits.isSyncing(chainId)));
            }
        }
    }

    /** The commit watch's strips, with the causes and with the blocks of earlier leaders. */
    public List<BlockStrip> strips() {
        return commits.blocks().stream().map(this::complete).toList();
    }

    private BlockStrip complete(BlockStrip strip) {
        return recent(strip.chainId())
                .followedBy(shared.drafts(strip.chainId()))
                .complete(strip);
    }

    /** The miss that explains a chain's latest losses. Empty unless this member leads. Cheap, and for any thread. */
    public Optional<Miss> typicalMiss(String chainId) {
        return TypicalMiss.of(recent(chainId));
    }

    /** A former leader will never store these blocks, so its successor must not take them for the end of the record. */
    private BlockRecord recent(String chainId) {
        return Optional.ofNullable(recorders.get(chainId))
                .filter(_ -> member.leadership().ready())
                .map(ChainRecorder::recent)
                .orElse(BlockRecord.EMPTY);
    }

    /** @param status names the chains and their present problems */
    public CompletableFuture<WeekReport> week(Supplier<CompletableFuture<ClusterReport>> status) {
        return weekReports.report(status);
    }

    public CompletableFuture<MissedReport> report(MissedRequest request) {
        String chainId = request.chainId();
        Optional<HeightRange> asked =
                Optional.ofNullable(request.height()).map(height -> new HeightRange(height, height));
        return CompletableFuture.supplyAsync(
                () -> {
                    SharedRecord.Collected all = shared.collect(chainId, asked.orElse(HeightRange.ALL));
                    BlockRecord record = all.record();
                    Optional<HeightRange> heights = asked.or(() -> record.last()
                            .map(last ->
                                    new HeightRange(record.pages().getFirst().from(), last.to())));
                    return new MissedReport(
                            chainId,
                            !readers.sources(chainId).isEmpty(),
                            heights.orElse(null),
                            record.count(BlockMark::hasVote),
                            record.count(BlockMark.MISSED::equals),
                            record.count(BlockMark.OUTSIDE::equals),
                            heights.map(record::rows).orElse(List.of()),
                            all.unreachable(),
                            weekReports.newest(asked.isPresent() ? shared.latest(chainId) : record),
                            null);
                },
                threads);
    }

    private synchronized boolean takeQuestion() {
        return (commits.isOverloaded() ? fewQuestions : questions).tryTake(nanoTime.getAsLong());
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    /** The sources of one chain's recorder, during one term. */
    private final class Cluster implements ChainRecorder.Sources {
        private final String chainId;
        private final long ledTerm;

        Cluster(String chainId, long ledTerm) {
            this.chainId = chainId;
            this.ledTerm = ledTerm;
        }

        @Override
        public boolean mayAsk() {
            return takeQuestion();
        }

        @Override
        public boolean mayRead() {
            return commits.mayReadSkipped();
        }

        @Override
        public long clockMs() {
            return clock.millis();
        }

        @Override
        public long signedMs() {
            return keys().flatMap(key -> key.reservations().stream())
                    .flatMap(signed -> CanonicalMessage.parse(signed.signBytes()).stream())
                    .mapToLong(message -> message instanceof CanonicalMessage.CanonicalVote vote
                            ? vote.timestamp().toEpochMilli()
                            : 0)
                    .reduce(0, Math::max);
        }

        @Override
        public long markHeight() {
            return keys().filter(key -> !key.sealed())
                    .mapToLong(key -> key.mark().height())
                    .min()
                    .orElse(0);
        }

        @Override
        public boolean isInTakeover(ReadBlock block) {
            return commits.isInTakeover(chainId, block);
        }

        private Stream<KeyState> keys() {
            return member.ledger().keysOf(chainId).stream();
        }

        @Override
        public BlockRecord latest() {
            return shared.latest(chainId);
        }

        @Override
        public ReadBlock read(long height) throws IOException, InterruptedException {
            return commits.skipped(chainId)
                    .orElseThrow(() -> new IOException("the chain has no RPC"))
                    .read(height, keys().toList());
        }

        @Override
        public OptionalLong earliestAbove(long height) throws InterruptedException {
            Optional<SkippedBlocks> failed = commits.skipped(chainId);
            return failed.isPresent() ? failed.get().earliestAbove(height) : OptionalLong.empty();
        }

        @Override
        public List<Observations> observe(long fromHeight) {
            Observations.Question question = observer.question(chainId, fromHeight);
            List<CompletableFuture<Observations>> asked = shared.others()
                    .filter(member.group()::isVoterWithKeys)
                    .map(other -> {
                        long askedMs = nowMs();
                        return PeerCalls.OBSERVATIONS
                                .ask(member, other, question, OBSERVE)
                                .handle((told, _) ->
                                        told == null ? Observations.NONE : told.at((askedMs + nowMs()) / 2));
                    })
                    .toList();
            return Stream.concat(
                            Stream.of(observer.answer(new Observations.Question(chainId, fromHeight, 0L))),
                            asked.stream().map(CompletableFuture::join))
                    .toList();
        }

        /** A leader that was frozen or cut off has judged without the others. Its successor judges these blocks again. */
        @Override
        public void store(BlockPage page) {
            if (stillLeads()) {
                shared.store(page);
                announcements.announce(page);
            }
        }

        @Override
        public void draft(BlockPage page) {
            if (stillLeads()) {
                shared.draft(page);
            }
        }

        private boolean stillLeads() {
            Leadership now = member.leadership();
            return now.ready() && now.term() == ledTerm;
        }
    }
}
