package io.raftkms.consensus;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A time in which a member acts as if its network cable were pulled, for drills. It only loses messages, which any
 * network may do, so no safety check knows of it. It is kept in memory and ends by its own timer. Thread-safe.
 */
public final class Silence {
    /** No silence lasts longer, whoever asks for it. */
    public static final Duration LONGEST = Duration.ofMinutes(10);

    private volatile CompletableFuture<Void> over = CompletableFuture.completedFuture(null);
    private boolean closed;

    /**
     * Begins a silence. Does nothing during one, so that none can be extended, or after {@link #endForGood}.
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

    /** Runs a task when the present silence ends, or at once if there is none. The task must not block. */
    public void afterwards(Runnable task) {
        over.thenRun(task);
    }

    /** For a member that stops: its connections must be able to close. */
    public synchronized void endForGood() {
        closed = true;
        over.complete(null);
    }
}
