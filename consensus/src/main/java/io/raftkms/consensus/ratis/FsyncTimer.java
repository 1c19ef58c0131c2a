package io.raftkms.consensus.ratis;

import java.time.Duration;
import java.util.function.LongConsumer;
import org.apache.ratis.metrics.Timekeeper;

/** Measures each fsync of a member's log, on the thread that writes the log. */
public final class FsyncTimer implements Timekeeper {
    private static final long NONE = 0;

    private volatile LongConsumer listener = _ -> {};
    private volatile long beganAt = NONE;

    /**
     * Replaces the listener.
     *
     * @param listener receives the duration of each fsync in nanoseconds; must return immediately
     */
    public void setListener(LongConsumer listener) {
        this.listener = listener;
    }

    /** How long the current fsync has taken so far; zero if there is none. */
    public Duration underWay() {
        long began = beganAt;
        return began == NONE ? Duration.ZERO : Duration.ofNanos(Math.max(0, System.nanoTime() - began));
    }

    @Override
    public Context time() {
        long began = System.nanoTime();
        beganAt = began == NONE ? 1 : began;
        return () -> {
            beganAt = NONE;
            long took = System.nanoTime() - began;
            listener.accept(took);
            return took;
        };
    }
}
