package io.raftkms.consensus;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Lets periodic tasks share their wake-ups. Waking a thread and filling the processor's caches costs more than most
 * checks do. Each task therefore runs at multiples of its period, measured from an origin that the whole process
 * shares. For example, tasks with periods of 100 ms, 500 ms and 1 s wake their thread ten times a second in total.
 *
 * <p>The pause between two runs is at most the period, and at least half of it. Missed runs are skipped.
 */
public final class Ticks {
    private static final long ORIGIN_NANOS = System.nanoTime();

    private Ticks() {}

    /**
     * Repeats a task until it throws or the scheduler is shut down.
     *
     * @param first the time until the first run
     */
    public static void repeat(ScheduledExecutorService scheduler, Duration first, Duration period, Runnable task) {
        Runnable runAndRepeat = () -> {
            task.run();
            repeat(scheduler, untilNext(period), period, task);
        };
        try {
            Future<?> unused = scheduler.schedule(runAndRepeat, first.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException rejected) {
            if (!scheduler.isShutdown()) {
                throw rejected;
            }
        }
    }

    /** The delay until the next run of a task that has just finished. */
    public static Duration untilNext(Duration period) {
        return untilNext(period, System.nanoTime() - ORIGIN_NANOS);
    }

    static Duration untilNext(Duration period, long nanosSinceOrigin) {
        long nanos = period.toNanos();
        return Duration.ofNanos(Math.max(nanos / 2, nanos - Math.floorMod(nanosSinceOrigin, nanos)));
    }
}
