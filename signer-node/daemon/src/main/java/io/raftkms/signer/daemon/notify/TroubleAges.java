package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.Concern;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Times the problems of the status. Only the time in which a problem was seen counts, so that the short gaps of a rolling
 * restart do not add up to an outage. A short interruption does not start the count again. Not thread-safe.
 */
@NullMarked
final class TroubleAges {
    /** A problem is over once it has been absent for this long. */
    static final Duration QUIET = Duration.ofSeconds(30);

    /** @param marks from which height the misses of each affected chain count */
    record Age(Duration present, Duration absent, long sinceMs, Map<String, Long> marks) {}

    private final Map<String, Age> ages = new HashMap<>();

    void observe(Situation now, Duration elapsed, long nowMs) {
        Set<String> seen = now.troubles().stream().map(Trouble::subject).collect(Collectors.toSet());
        ages.replaceAll((subject, age) -> seen.contains(subject)
                ? new Age(age.present().plus(elapsed), Duration.ZERO, age.sinceMs(), age.marks())
                : new Age(age.present(), age.absent().plus(elapsed), age.sinceMs(), age.marks()));
        ages.values().removeIf(age -> age.absent().compareTo(QUIET) >= 0);
        for (Trouble trouble : now.troubles()) {
            // A drill causes warnings about connections and shares. It must cost no vote, so DOWN still counts.
            boolean ofDrill =
                    now.drill() && trouble.severity() != Verdict.DOWN && trouble.concern() != Concern.MAINTENANCE;
            if (!ages.containsKey(trouble.subject()) || ofDrill) {
                ages.put(trouble.subject(), new Age(Duration.ZERO, Duration.ZERO, nowMs, marks(now, trouble)));
            }
        }
    }

    /** Only for a trouble of the last situation. */
    Age of(Trouble trouble) {
        return Objects.requireNonNull(ages.get(trouble.subject()));
    }

    private static Map<String, Long> marks(Situation now, Trouble trouble) {
        Map<String, Long> marks = new HashMap<>();
        Set<String> chains =
                trouble.concern() == Concern.NO_LEADER ? now.chains().keySet() : Set.of(trouble.chain());
        for (String id : chains) {
            ChainStatus chain = now.chains().get(id);
            if (chain != null) {
                // The mark of a chain that signs and misses blocks is already above the first of them.
                boolean signsOn = trouble.concern() == Concern.MISSING_BLOCKS && chain.checkedBlocks() != null;
                marks.put(id, now.marks().getOrDefault(id, 0L) - (signsOn ? chain.checkedBlocks() : 0));
            }
        }
        return marks;
    }
}
