package io.raftkms.consensus.storage;

import org.apache.ratis.server.protocol.TermIndex;

/**
 * The position of an entry in the Raft log.
 *
 * @param term the term of the leader that appended it, starting at 0
 * @param index its index in the log, starting at 0
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    public LogPosition {
        if (term < 0 || index < 0) {
            throw new IllegalArgumentException("term and index must not be negative: " + term + "/" + index);
        }
    }

    /** Converts Ratis's equivalent of this class. */
    public static LogPosition of(TermIndex termIndex) {
        return new LogPosition(termIndex.getTerm(), termIndex.getIndex());
    }

    /**
     * Compares the ends of logs: by term, then by index. In this order a member's log never ends before a
     * committed entry that it once had.
     */
    @Override
    public int compareTo(LogPosition other) {
        int byTerm = Long.compare(term, other.term);
        return byTerm != 0 ? byTerm : Long.compare(index, other.index);
    }

    @Override
    public String toString() {
        return index + " (term " + term + ")";
    }
}
