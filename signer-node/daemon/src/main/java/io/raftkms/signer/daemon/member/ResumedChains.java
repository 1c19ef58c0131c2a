package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.ledger.LedgerState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Notices when a pause ends, because the ledger keeps no time for that. Thread-safe. */
@NullMarked
final class ResumedChains {
    private static final Duration KEPT = Duration.ofMinutes(5);

    private final LongSupplier nanoTime;
    private final Map<String, Long> resumedNanos = new HashMap<>();
    private Set<String> paused = Set.of();

    ResumedChains(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** By chain id, the milliseconds since the first call that found the pause ended. Must be called every few seconds. */
    synchronized Map<String, Long> ages(LedgerState ledger) {
        long now = nanoTime.getAsLong();
        // A takeover and a recovery end with a resume too, but their keys have signed nothing here.
        Set<String> still = ledger.keys().stream()
                .filter(key -> key.pause().isPresent() && key.reservations().size() > 1)
                .map(key -> key.key().chainId())
                .collect(Collectors.toSet());
        paused.forEach(chain -> resumedNanos.put(chain, now));
        paused = still;
        resumedNanos.entrySet().removeIf(one -> still.contains(one.getKey()) || now - one.getValue() > KEPT.toNanos());
        return resumedNanos.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, one -> TimeUnit.NANOSECONDS.toMillis(now - one.getValue())));
    }
}
