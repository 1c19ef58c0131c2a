package io.raftkms.signer.daemon.status;

import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.api.AnswerHistory;
import io.raftkms.signer.admin.api.AnswersReport;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.LiveReport;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.metrics.RecentAnswers;
import io.raftkms.signer.signing.peer.PeerCall;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * How all members answered requests: the latest answers, and the last minutes. While it starts, version 0.3.1
 * can answer with its facts; it then counts as not reporting.
 */
public final class AnswersView {
    private static final Duration PEER_ANSWER = Duration.ofMillis(500);

    private final ClusterMember member;
    private final RecentAnswers recent;
    private final Supplier<List<BlockStrip>> blocks;
    private final String start = UUID.randomUUID().toString();

    /** @param blocks the last blocks that this member has read */
    public AnswersView(ClusterMember member, RecentAnswers recent, Supplier<List<BlockStrip>> blocks) {
        this.member = member;
        this.recent = recent;
        this.blocks = blocks;
    }

    /** The latest answers of all members; completes shortly after half a second at the latest. */
    public CompletableFuture<AnswersReport> report() {
        return ofAll(
                        PeerCalls.ANSWERS,
                        ownLatest(),
                        told -> told.start() != null && told.answers() != null,
                        name -> new AnswersReport.Member(name, null, List.of()))
                .thenApply(all -> new AnswersReport(all.stream()
                        .map(one -> one.told().aged(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - one.atNanos())))
                        .toList()));
    }

    /** How all members answered in the last minutes; completes shortly after half a second at the latest. */
    public CompletableFuture<List<LiveReport.Member>> lastMinutes() {
        return ofAll(PeerCalls.MINUTES, ownMinutes(), LiveReport.Member::isComplete, LiveReport.Member::silent)
                .thenApply(all -> all.stream().map(ReceivedAnswers::told).toList());
    }

    /** What a member told and when it arrived, so that ages can be brought up to the moment of the report. */
    private record ReceivedAnswers<T>(T told, long atNanos) {}

    private <T> CompletableFuture<List<ReceivedAnswers<T>>> ofAll(
            PeerCall<Nothing, T> question, T own, Predicate<T> complete, Function<String, T> silent) {
        List<CompletableFuture<ReceivedAnswers<T>>> asked = member.status().members().stream()
                .map(GroupStatus.Member::id)
                .map(id -> id.equals(member.self())
                        ? CompletableFuture.completedFuture(new ReceivedAnswers<>(own, System.nanoTime()))
                        : ask(id, question, complete, silent))
                .toList();
        return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> asked.stream().map(CompletableFuture::join).toList());
    }

    private <T> CompletableFuture<ReceivedAnswers<T>> ask(
            MemberId id, PeerCall<Nothing, T> question, Predicate<T> complete, Function<String, T> silent) {
        return question.ask(member, id, Nothing.NOTHING, PEER_ANSWER)
                .handle((told, _) -> new ReceivedAnswers<>(
                        told == null || !complete.test(told) ? silent.apply(id.name()) : told, System.nanoTime()));
    }

    /** This member's latest answers. */
    public AnswersReport.Member ownLatest() {
        long now = System.nanoTime();
        return new AnswersReport.Member(
                member.self().name(),
                start,
                recent.latest().stream()
                        .map(one -> new AnswersReport.Answer(
                                one.number(),
                                TimeUnit.NANOSECONDS.toMicros(now - one.endNanos()),
                                one.took().toNanos() / 1000,
                                one.signed()))
                        .toList(),
                recent.terms().entrySet().stream()
                        .map(one -> new AnswersReport.Term(
                                one.getKey(), TimeUnit.NANOSECONDS.toMicros(now - one.getValue())))
                        .toList());
    }

    /** How this member answered in the last minutes, and the blocks that it read. */
    public LiveReport.Member ownMinutes() {
        AnswerHistory history = recent.history();
        List<AnswerHistory.Period> latest = history.latest();
        return new LiveReport.Member(
                member.self().name(),
                history.chains().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(one -> LiveReport.Chain.of(one.getKey(), one.getValue()))
                        .toList(),
                latest.stream().map(AnswerHistory.Period::requests).toList(),
                latest.stream()
                        .map(period -> period.slowest().toNanos() / 1000 / 1000.0)
                        .toList(),
                blocks.get());
    }
}
