package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.admin.api.Observations.Condition;
import io.raftkms.signer.admin.api.Observations.Span;
import io.raftkms.signer.admin.api.ObservedState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The observations of all members that answered, on the clock of the member that asked. */
@NullMarked
final class MissEvidence {
    private final List<Observations> members;
    private final List<Asked> requests;

    MissEvidence(List<Observations> members) {
        this.members = members;
        this.requests = members.stream()
                .flatMap(member -> member.requests().stream())
                .sorted(Comparator.comparingLong(Asked::arrivedMs))
                .toList();
    }

    /** In the order of their arrival. */
    List<Asked> requests() {
        return requests;
    }

    Optional<ObservedState> leaderAt(long ms) {
        return best(members.stream().flatMap(member -> member.leader().stream()), ms)
                .map(Condition::state);
    }

    Optional<Condition> linkAt(long ms) {
        return best(members.stream().flatMap(member -> member.link().stream()), ms);
    }

    /**
     * Whether the member that got the node's requests at that moment has answered, and still knows them all. A relay asks the
     * leader. A direct link that is only parked shows nothing, unless every member was watching.
     */
    boolean isCompleteAt(long ms) {
        List<Observations> aware = members.stream()
                .filter(member -> member.completeSinceMs() <= ms
                        && best(member.link().stream(), ms).isPresent())
                .toList();
        return aware.size() == members.size()
                || aware.stream().anyMatch(member -> {
                    Condition link = best(member.link().stream(), ms).orElseThrow();
                    return link.relayed()
                            ? best(member.leader().stream(), ms)
                                    .filter(then -> then.state() == ObservedState.LEADING)
                                    .isPresent()
                            : link.state() == ObservedState.ADMITTED;
                });
    }

    /** Whether the connection to the node later turned out to be dead, before any further request arrived. */
    boolean wasCutAt(long ms) {
        long next = requests.stream()
                .mapToLong(Asked::arrivedMs)
                .filter(arrived -> arrived > ms)
                .min()
                .orElse(Long.MAX_VALUE);
        return gaveUpLink(ms, next)
                || members.stream()
                        .flatMap(member -> member.link().stream())
                        .filter(span ->
                                span.toMs() >= ms && span.fromMs() < Math.min(next, ms + ChainRecorder.SETTLE_MS))
                        .flatMap(span -> linkAt((span.fromMs() + span.toMs()) / 2).stream())
                        .anyMatch(later -> later.state() == ObservedState.NODE_UNREACHABLE);
    }

    /**
     * Whether the node was silent for as long as it waits for an answer, and then left its direct link. It may have asked for its
     * public key, and that request has no timestamp that would show the wait.
     */
    private boolean gaveUpLink(long ms, long nextMs) {
        long deadline = FailoverBudget.NODE_DEADLINE.toMillis();
        boolean waited = requests.stream().mapToLong(Asked::arrivedMs).filter(arrived -> arrived <= ms).max().stream()
                .anyMatch(last -> nextMs >= last + deadline && nextMs < last + 2 * deadline);
        return waited
                && members.stream()
                        .anyMatch(member -> hasDirectLink(member, ms, ObservedState.ADMITTED)
                                && hasDirectLink(member, nextMs + MemberObserver.SILENT_MS, ObservedState.PARKED));
    }

    private static boolean hasDirectLink(Observations member, long ms, ObservedState state) {
        return best(member.link().stream(), ms)
                .filter(link -> !link.relayed() && link.state() == state)
                .isPresent();
    }

    private static Optional<Condition> best(Stream<Span> spans, long ms) {
        return spans.filter(span -> span.fromMs() <= ms && ms <= span.toMs())
                .map(Span::condition)
                .min(Comparator.comparing(Condition::state));
    }
}
