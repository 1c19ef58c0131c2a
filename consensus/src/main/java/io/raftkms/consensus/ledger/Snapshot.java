package io.raftkms.consensus.ledger;

import java.util.Objects;

/**
 * A ledger state, with the position of the last log entry that it includes.
 *
 * @param term Raft term of that entry, starting at 0
 * @param index Raft index of that entry, starting at 0
 */
public record Snapshot(LedgerState state, long term, long index) {
    public Snapshot {
        Objects.requireNonNull(state, "state");
        if (term < 0 || index < 0) {
            throw new IllegalArgumentException("term and index must not be negative: " + term + "/" + index);
        }
    }
}
