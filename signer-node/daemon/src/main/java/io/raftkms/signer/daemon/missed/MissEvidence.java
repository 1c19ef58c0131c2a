package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.admin.api.Observations.Condition;
import io.raftkms.signer.admin.api.Observations.Delay;
import io.raftkms.signer.admin.api.Observations.Span;
import io.raftkms.signer.admin.api.ObservedState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The observations of all members that answered, on the clock of the member that asked. */
@NullMarked
final class MissEvidence {
    /** The clocks of two processes are matched to about one trip between them. */
    private static final long SLACK_MS = 500;

    private final List<Observations> members;
    private final Map<List<Object>, List<Asked>> byPosition;
    private final List<Asked> requests;

    /** @param sinceMs requests that arrived before this moment are left out */
    MissEvidence(List<Observations> members, long sinceMs) {
        this.members = members;
        Map<Long, Asked> all = members.stream()
                .flatMap(member -> member.requests().stream())
                .filter(one -> one.arrivedMs() >= sinceMs)
                .collect(Collectors.toMap(
                        one -> one.id() == 0 ? one.hashCode() : one.id(),
                        one -> one,
                        (own, other) -> other.orLater(own)));
        this.byPosition = all.values().stream().collect(Collectors.groupingBy(MissEvidence::position));
        this.requests = all.values().stream()
                .filter(one -> one.node() != null || sameAs(one).allMatch(other -> other.node() == null))
                .sorted(Comparator.comparingLong(Asked::arrivedMs))
                .toList();
    }

    private static List<Object> position(Asked one) {
        return List.of(one.link(), one.key(), one.height(), one.round(), one.step());
    }

    private Stream<Asked> sameAs(Asked request) {
        return byPosition.getOrDefault(position(request), List.of()).stream();
    }

    /** Each as it was measured nearest to its node, in the order of their arrival. */
    List<Asked> requests() {
        return requests;
    }

    /** A request as the member measured it that signed first, or else held it longest. Its attempts count as one. */
    Optional<Asked> inCluster(Asked request) {
        if (request.node() == null) {
            return Optional.of(request);
        }
        return sameAs(request)
                .filter(one ->
                        one.node() == null && (one.connection() == request.connection() || one.connection() == 0))
                .filter(one -> one.answeredMs() >= request.arrivedMs() - SLACK_MS
                        && one.arrivedMs() <= request.answeredMs() + SLACK_MS)
                .sorted(Comparator.comparingLong(Asked::arrivedMs))
                .collect(Collectors.toMap(
                        one -> String.valueOf(one.by()),
                        one -> one,
                        (first, next) -> first.code() == null
                                ? first
                                : first.until(next.answeredMs(), next.code(), next.refused())))
                .values()
                .stream()
                .min(Comparator.comparing((Asked one) -> one.code() != null)
                        .thenComparingLong(one -> one.code() == null ? one.answeredMs() : -one.tookMs()));
    }

    /** The part of the node's wait that no member accounts for. */
    long outsideMs(Asked request) {
        return Math.max(
                0, request.tookMs() - inCluster(request).map(Asked::tookMs).orElse(0L));
    }

    /** The processes that had this delay for at least a third of the time. */
    List<String> delayed(MissReason reason, Window window) {
        String word = reason.word();
        return members.stream()
                .flatMap(member -> member.delays().stream())
                .filter(one -> one.toMs() >= window.fromMs()
                        && one.fromMs() <= window.toMs()
                        && one.reason().equals(word))
                // A disk may be busy all the time with fsyncs that are too short to explain the wait.
                .filter(one -> reason != MissReason.SLOW_DISK || 4 * (one.toMs() - one.fromMs()) >= window.length())
                .collect(Collectors.groupingBy(Delay::by))
                .entrySet()
                .stream()
                .filter(process -> window.shows(
                        ms -> process.getValue().stream().anyMatch(one -> one.fromMs() <= ms && ms < one.toMs())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Whether a member does not answer now, or has started since that moment. */
    boolean isUnaccountedFor(String by, long ms) {
        return members.stream()
                .noneMatch(member ->
                        by.equals(member.by()) && member.leader().stream().anyMatch(span -> span.fromMs() <= ms));
    }

    boolean wasFollowing(@Nullable String by, long ms) {
        return best(
                        members.stream()
                                .filter(member -> by != null && by.equals(member.by()))
                                .flatMap(member -> member.leader().stream()),
                        ms)
                .filter(then -> then.state() != ObservedState.LEADING)
                .isPresent();
    }

    Optional<ObservedState> leaderAt(long ms) {
        return best(members.stream().flatMap(member -> member.leader().stream()), ms)
                .map(Condition::state);
    }

    boolean isLeaderless(long ms) {
        return leaderAt(ms)
                .filter(state -> state != ObservedState.LEADING && state != ObservedState.FOLLOWING)
                .isPresent();
    }

    Optional<Condition> linkAt(long ms) {
        return best(members.stream().flatMap(member -> member.link().stream()), ms);
    }

    /** Whether a member still knows all requests since that moment. */
    boolean isCompleteAt(long ms) {
        return members.stream().anyMatch(member -> member.completeSinceMs() <= ms);
    }

    private static Optional<Condition> best(Stream<Span> spans, long ms) {
        return spans.filter(span -> span.fromMs() <= ms && ms <= span.toMs())
                .map(Span::condition)
                .min(Comparator.comparing(Condition::state));
    }
}
