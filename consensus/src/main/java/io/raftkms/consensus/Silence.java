package io.raftkms.consensus;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A period during a drill in which a member behaves as if its network cable were unplugged. A silence only drops
 * messages, which any network may do, so no safety check needs to know about it. It exists only in memory and ends on a
 * timer. Thread-safe.
 */
public final class Silence {
    /** The maximum length of a silence, regardless of who requests it. */
    public static final Duration LONGEST = Duration.ofMinutes(10);

    private volatile CompletableFuture<Void> over = CompletableFuture.completedFuture(null);
    private boolean closed;

    /**
     * Begins a silence. Does nothing if a silence is already in progress, so a silence cannot be extended. Also does
     * nothing after {@link #endForGood}.
     *
     * @throws IllegalArgumentException if it would last longer than {@link #LONGEST}
     */
    public synchronized void begin(Duration length) {
        if (length.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("a silence can last at most " + LONGEST + ", not " + length);
        }
        if (!closed && !isOn()) {
            over = new CompletableFuture<Void>().completeOnTimeout(null, length.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    public boolean isOn() {
        return !over.isDone();
    }

    /** Runs a task when the current silence ends, or immediately if there is none. The task must not block. */
    public void afterwards(Runnable task) {
        over.thenRun(task);
    }

    /** Ends the silence and prevents new ones, so that a member that is shutting down can close its connections. */
    public synchronized void endForGood() {
        closed = true;
        over.complete(null);
    }
}
