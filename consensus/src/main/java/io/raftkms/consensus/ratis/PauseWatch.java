package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailoverBudget;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices pauses of this process. It tells {@link ElectionBackoff} when they are frequent, and operators when one has cost
 * the leadership. A pause shows as a late check, whether its cause is the garbage collector, a CPU limit or the host.
 * {@link #run} needs a thread on which nothing waits for the disk.
 */
@NullMarked
public final class PauseWatch implements Runnable {
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(PauseWatch.class);

    /** A single long pause says nothing about the next one, so only the number of pauses counts. */
    private static final int STARVED_PAUSES = 5;

    private final FailoverBudget budget;
    private final Supplier<OptionalLong> ledTerm;
    private final BooleanSupplier handsOver;
    private final LongSupplier nanoTime;
    private OptionalLong led = OptionalLong.empty();
    private long checkedNanos;
    private Duration pause = Duration.ZERO;
    private long pausedNanos;
    private final Deque<Long> recentNanos = new ArrayDeque<>();
    private volatile boolean starved;

    /**
     * @param ledTerm the term in which this member leads, if it does; must take no lock
     * @param handsOver whether this member is giving up leadership on purpose
     */
    public PauseWatch(
            FailoverBudget budget, Supplier<OptionalLong> ledTerm, BooleanSupplier handsOver, LongSupplier nanoTime) {
        this.budget = budget;
        this.ledTerm = ledTerm;
        this.handsOver = handsOver;
        this.nanoTime = nanoTime;
        this.checkedNanos = nanoTime.getAsLong();
    }

    /** True from {@value #STARVED_PAUSES} pauses within {@link FailoverBudget#SETTLED}, until that time has at most one. */
    public boolean isStarved() {
        return starved;
    }

    private void count(Duration late, long now) {
        if (late.compareTo(budget.starvedPause()) >= 0) {
            recentNanos.add(now);
        }
        recentNanos.removeIf(then -> now - then > FailoverBudget.SETTLED.toNanos());
        if (!starved && recentNanos.size() >= STARVED_PAUSES) {
            starved = true;
            LOG.info(
                    "this process is short of CPU time, so it allows {} ms for an election",
                    budget.starvedElection().toMillis());
        } else if (starved && recentNanos.size() <= 1) {
            starved = false;
            LOG.info("this process has enough CPU time again");
        }
    }

    @Override
    public void run() {
        check().ifPresent(length -> LOG.warn(
                "lost leadership after this process was paused for at least {} ms; an election can start after {} ms of"
                        + " silence. Check this host's CPU load, CPU limit and swap, and the garbage collector",
                length.toMillis(),
                budget.timeouts().min().toMillis()));
    }

    /** Returns the pause if leadership has ended since the last check, and a pause came shortly before. */
    Optional<Duration> check() {
        OptionalLong before = led;
        led = ledTerm.get();
        long now = nanoTime.getAsLong();
        Duration late = Duration.ofNanos(now - checkedNanos).minus(CHECK_INTERVAL);
        checkedNanos = now;
        count(late, now);
        if (late.compareTo(pause) > 0 || now - pausedNanos > budget.leaderless().toNanos()) {
            pause = late;
            pausedNanos = now;
        }
        if (before.isEmpty() || handsOver.getAsBoolean()) {
            pause = Duration.ZERO;
        }
        // The last heartbeat can be one interval older than the pause.
        boolean longEnough =
                pause.plus(budget.heartbeat()).compareTo(budget.timeouts().min()) >= 0;
        return longEnough && !led.equals(before) ? Optional.of(pause) : Optional.empty();
    }
}
