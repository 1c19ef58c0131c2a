package io.raftkms.signer.daemon.chain;

import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * The heights about which the commit watch asks its {@link Witnesses}: those whose commit lacks a vote of the cluster, and
 * all later ones while no new height is being compared. So a healthy chain costs no further calls. Not thread-safe.
 */
final class UnsettledHeights {
    private static final long PATIENCE_NANOS = Duration.ofSeconds(5).toNanos();

    private final LongSupplier nanoTime;
    private final NavigableSet<Long> lacking = new TreeSet<>();
    private long comparedUpTo;
    private long highest;
    private long comparedNanos;
    private long askedNanos;

    UnsettledHeights(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        reset();
    }

    /** The watch begins anew. */
    void reset() {
        lacking.clear();
        comparedUpTo = 0;
        highest = 0;
        comparedNanos = nanoTime.getAsLong();
        askedNanos = comparedNanos - PATIENCE_NANOS;
    }

    /** @param settled whether the commit leaves no room for a vote of another signer */
    void compared(long height, boolean settled) {
        comparedUpTo = height;
        // A node that repeats heights must not keep the witnesses from being asked for later ones.
        if (height > highest) {
            highest = height;
            comparedNanos = nanoTime.getAsLong();
        }
        if (!settled) {
            lacking.add(height);
        }
        lacking.removeIf(one -> one < height - ChainFollower.MOST_BEHIND || one > height);
    }

    /**
     * The heights to ask for now, as a test that any thread may use; empty if it is not time to ask.
     *
     * @param follows whether the next commit is merely not due yet
     * @param behind whether the commits that are being compared are old
     */
    Optional<LongPredicate> due(boolean follows, boolean behind) {
        long now = nanoTime.getAsLong();
        boolean stalled = behind || (!follows && now - comparedNanos >= PATIENCE_NANOS);
        if (now - askedNanos < PATIENCE_NANOS || (!stalled && lacking.isEmpty())) {
            return Optional.empty();
        }
        askedNanos = now;
        Set<Long> heights = Set.copyOf(lacking);
        long above = stalled ? comparedUpTo : Long.MAX_VALUE;
        return Optional.of(height -> height > above || heights.contains(height));
    }
}
