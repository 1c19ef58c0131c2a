package io.raftkms.signer.marks.rpc;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * What one reader does after an address has answered with status 429. Readers do not share this, so the commit watch never
 * makes a confirmation wait. Thread-safe.
 */
@NullMarked
final class RetryAfter {
    private static final long USUAL_SECONDS = 2;
    private static final long MOST_SECONDS = 60;
    private static final long MOST_URGENT_SECONDS = 3;
    private static final Duration WITHOUT_BURSTS = Duration.ofMinutes(5);

    private final LongSupplier nanoTime;
    private long mostSeconds = MOST_SECONDS;
    private long seconds;
    private long hitNanos;

    RetryAfter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.hitNanos = nanoTime.getAsLong() - WITHOUT_BURSTS.toNanos();
    }

    synchronized void hurry() {
        mostSeconds = MOST_URGENT_SECONDS;
    }

    synchronized void hit(Optional<String> retryAfter) {
        hitNanos = nanoTime.getAsLong();
        seconds = retryAfter
                .filter(text -> text.matches("[0-9]{1,9}"))
                .map(Long::parseLong)
                .orElse(USUAL_SECONDS);
    }

    synchronized boolean allowsCall() {
        return nanoTime.getAsLong() - hitNanos >= TimeUnit.SECONDS.toNanos(Math.min(seconds, mostSeconds));
    }

    synchronized boolean allowsBurst() {
        return nanoTime.getAsLong() - hitNanos >= WITHOUT_BURSTS.toNanos();
    }
}
