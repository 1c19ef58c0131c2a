package io.raftkms.consensus.ratis;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * How many requests with entries may be under way to one follower. Only distance makes several worthwhile. If a near
 * follower answers late, it is busy, and the entries that wait cost both members less in one request. Not thread-safe.
 */
@NullMarked
final class AppendWindow {
    /** The window grows by one request for each such part of the round trip. An entry may also wait for an earlier fsync. */
    static final Duration STEP = Duration.ofMillis(3);

    /** The shortest of so many round trips counts as the distance. Heartbeats alone make them in a few seconds. */
    static final int SAMPLES = 64;

    private final int limit;
    private int size;
    private int samples;
    private long shortestNanos = Long.MAX_VALUE;

    AppendWindow(int limit) {
        this.limit = limit;
        this.size = limit;
    }

    int size() {
        return size;
    }

    void measured(Duration roundTrip) {
        shortestNanos = Math.min(shortestNanos, roundTrip.toNanos());
        if (++samples == SAMPLES) {
            size = (int) Math.min(limit, 1 + shortestNanos / STEP.toNanos());
            samples = 0;
            shortestNanos = Long.MAX_VALUE;
        }
    }
}
