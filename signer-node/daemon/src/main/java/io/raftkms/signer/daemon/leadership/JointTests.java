package io.raftkms.signer.daemon.leadership;

import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;

/**
 * Runs the self-tests of a member's threshold keys, one at a time. So their cost depends neither on the number of keys nor
 * on how long the other members take. All keys take turns, and those whose last signature failed are also tested in between.
 * Thread-safe.
 */
final class JointTests {
    /** The pause before the test of a key that has not failed. */
    static final Duration ROUTINE_PAUSE = Duration.ofSeconds(5);
    /** The pause after a test that did not succeed. */
    static final Duration FAILURE_PAUSE = Duration.ofMillis(500);

    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private final LongSupplier nanoTime;
    /** For each key, the number of its last test. */
    private final Map<VerifiedKey, Long> turns = new WeakHashMap<>();

    private long tests;
    private boolean running;
    private boolean failed;
    private boolean routine;
    private long endedNanos;
    private long routineEndedNanos;

    JointTests(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.endedNanos = nanoTime.getAsLong();
        this.routineEndedNanos = endedNanos;
    }

    /** Starts the next test if it is due. */
    void check(Collection<VerifiedKey> keys) {
        next(keys).ifPresent(key -> key.selfTest(DEADLINE).thenRun(() -> ended(key.needsSignature())));
    }

    private synchronized Optional<VerifiedKey> next(Collection<VerifiedKey> keys) {
        long paused = nanoTime.getAsLong() - endedNanos;
        if (running || (failed && paused < FAILURE_PAUSE.toNanos())) {
            return Optional.empty();
        }
        routine = nanoTime.getAsLong() - routineEndedNanos >= ROUTINE_PAUSE.toNanos();
        Optional<VerifiedKey> next = keys.stream()
                .filter(key -> (routine || key.needsSignature()) && key.hasPartners())
                .min(Comparator.comparing(key -> turns.getOrDefault(key, 0L)));
        next.ifPresent(key -> turns.put(key, ++tests));
        running = next.isPresent();
        return next;
    }

    private synchronized void ended(boolean stillFails) {
        running = false;
        failed = stillFails;
        endedNanos = nanoTime.getAsLong();
        if (routine) {
            routineEndedNanos = endedNanos;
        }
    }
}
