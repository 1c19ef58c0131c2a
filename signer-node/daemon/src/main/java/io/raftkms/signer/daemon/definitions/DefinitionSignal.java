package io.raftkms.signer.daemon.definitions;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.AppliedObserver.AppliedEntry;
import io.raftkms.consensus.ledger.Command;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Wakes the thread of {@link Definitions} when an applied entry may concern it. It exists before the member does. */
public final class DefinitionSignal implements AppliedObserver {
    private final AppliedObserver next;
    private final Semaphore changes = new Semaphore(0);

    /** @param next is notified of everything, too */
    public DefinitionSignal(AppliedObserver next) {
        this.next = next;
    }

    @Override
    public void applied(AppliedEntry entry) {
        if (entry.entry().command() instanceof Command.Define) {
            changes.release();
        }
        next.applied(entry);
    }

    @Override
    public void passed(long term, long index) {
        changes.release();
        next.passed(term, index);
    }

    @Override
    public void restored(long term, long index) {
        changes.release();
        next.restored(term, index);
    }

    void wake() {
        changes.release();
    }

    void await(Duration limit) throws InterruptedException {
        if (changes.tryAcquire(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            changes.drainPermits();
        }
    }
}
