package io.raftkms.signer.daemon.leadership;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Slows down a member that keeps giving up leadership because of its keys. A device that fails now and then on every
 * member would otherwise move leadership in a circle, and each move holds up the votes of all other chains. Thread-safe.
 *
 * <p>The first {@value #FREE} handovers happen at once. Each later one waits until a pause has passed since the previous
 * one. The pause doubles each time.
 */
final class KeyHandovers {
    static final int FREE = 2;
    static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(40);
    /** After this time without a handover, counting starts again. */
    static final Duration FORGOTTEN = Duration.ofMinutes(2);

    private final LongSupplier nanoTime;
    private long term = -1;
    private int count;
    private long lastNanos;

    KeyHandovers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastNanos = nanoTime.getAsLong();
    }

    /** Returns whether the leader of this Raft term may hand over now. All attempts in one term count as one handover. */
    synchronized boolean allows(long leaderTerm) {
        if (leaderTerm == term) {
            return true;
        }
        long now = nanoTime.getAsLong();
        if (now - lastNanos >= FORGOTTEN.toNanos()) {
            count = 0;
        }
        if (now - lastNanos < pause().toNanos()) {
            return false;
        }
        term = leaderTerm;
        count++;
        lastNanos = now;
        return true;
    }

    private Duration pause() {
        if (count < FREE) {
            return Duration.ZERO;
        }
        Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.min(count - FREE, Byte.SIZE));
        return pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
    }
}
