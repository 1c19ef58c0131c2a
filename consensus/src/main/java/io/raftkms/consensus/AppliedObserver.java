package io.raftkms.consensus;

import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;

/**
 * Observes every entry that this member applies, in log order, after the ledger has changed. Runs on the applying
 * thread, so it must return immediately. It cannot affect the ledger: exceptions that it throws are caught and logged.
 *
 * <p>After a restart the observer receives the entries that follow the snapshot again. It must recognize them by their
 * index.
 */
public interface AppliedObserver {
    /** Does nothing. */
    AppliedObserver NONE = _ -> {};

    void applied(AppliedEntry entry);

    /** Called after one of Raft's own entries was processed: the first entry of a term, or a membership change. */
    default void passed(long term, long index) {}

    /**
     * Called after a snapshot replaced the state, either at startup or sent by the leader. Entries up to the snapshot's
     * index are no longer reported.
     */
    default void restored(long term, long index) {}

    /**
     * A command that this member has applied.
     *
     * @param term Raft term of its entry
     * @param index Raft index of its entry
     * @param answer the ledger's decision, the same on every member
     * @param after the ledger after the entry
     */
    public record AppliedEntry(long term, long index, Entry entry, Answer answer, LedgerState after) {}
}
