package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Tenure;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Remembers the changes of leadership for {@link LeadershipPolicy}. Not thread-safe. */
@NullMarked
final class LeadershipHistory {
    private final LongSupplier nanoTime;
    private Optional<MemberId> leader = Optional.empty();
    private Optional<MemberId> previous = Optional.empty();
    private long changedNanos;
    private Optional<Duration> firstFailure = Optional.empty();
    private long term = -1;
    private long handoverTerm = -1;
    private int handovers;
    private long handoverNanos;

    LeadershipHistory(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Notes who leads. Must also be called while this member follows. */
    void observe(Leadership now) {
        term = now.term();
        if (now.leader().isPresent() && !now.leader().equals(leader)) {
            previous = leader;
            leader = now.leader();
            changedNanos = nanoTime.getAsLong();
            firstFailure = Optional.empty();
        }
        if (nanoTime.getAsLong() - handoverNanos >= LeadershipPolicy.FORGOTTEN.toNanos()) {
            handovers = 0;
        }
    }

    /** Notes the first failure of a whole key under this leader. */
    void observe(KeyConditions keys) {
        firstFailure = firstFailure.or(() -> keys.failing().values().stream()
                .filter(failure -> !failure.shared() && failure.known().compareTo(led()) <= 0)
                .map(failure -> led().minus(failure.lasting()))
                .min(Duration::compareTo));
    }

    /** Notes a handover because of a failing key. All attempts in one term count as one. */
    void handsOver() {
        if (term != handoverTerm) {
            handoverTerm = term;
            handovers++;
            handoverNanos = nanoTime.getAsLong();
        }
    }

    Tenure tenure() {
        return new Tenure(previous, led(), firstFailure, handovers, term == handoverTerm);
    }

    private Duration led() {
        return Duration.ofNanos(nanoTime.getAsLong() - changedNanos);
    }
}
