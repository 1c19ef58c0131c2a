package io.raftkms.signer.signing.threshold;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.AppliedObserver.AppliedEntry;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks how far this member has applied the log. A follower learns of a commit after the leader, so it waits here
 * before it looks up the leader's reservation in its ledger.
 */
public final class AppliedIndex implements AppliedObserver {
    private record Waiting(long index, CompletableFuture<Void> reached) {}

    private final AppliedObserver next;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicReference<CompletableFuture<Void>> nextAdvance =
            new AtomicReference<>(new CompletableFuture<>());
    private volatile long index = -1;

    /** @param next the observer to which every event is forwarded */
    public AppliedIndex(AppliedObserver next) {
        this.next = next;
    }

    long get() {
        return index;
    }

    /** Completes on the thread that applies entries, with the next entry or snapshot. */
    CompletableFuture<Void> nextAdvance() {
        return nextAdvance.get();
    }

    /** Completes on the thread that applies entries, or fails with a timeout. */
    CompletableFuture<Void> reached(long wanted, Duration limit) {
        if (index >= wanted) {
            return CompletableFuture.completedFuture(null);
        }
        Waiting one = new Waiting(wanted, new CompletableFuture<>());
        waiting.add(one);
        release();
        return one.reached.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS).whenComplete((_, _) -> waiting.remove(one));
    }

    @Override
    public void applied(AppliedEntry entry) {
        advance(entry.index());
        next.applied(entry);
    }

    @Override
    public void passed(long term, long passed) {
        advance(passed);
        next.passed(term, passed);
    }

    @Override
    public void restored(long term, long last) {
        advance(last);
        next.restored(term, last);
    }

    private void advance(long applied) {
        index = applied;
        nextAdvance.getAndSet(new CompletableFuture<>()).complete(null);
        release();
    }

    private void release() {
        for (Waiting one : waiting) {
            if (one.index <= index) {
                one.reached.complete(null);
            }
        }
    }
}
