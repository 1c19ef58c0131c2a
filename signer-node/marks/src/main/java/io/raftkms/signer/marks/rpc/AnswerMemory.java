package io.raftkms.signer.marks.rpc;

import java.util.HashMap;
import java.util.Map;

/**
 * Shares the heap among the answers that are under way. Each source has room of its own, which is enough for a usual chain,
 * so no other source can make its answers fail. Larger answers borrow from a common reserve. Forty sources hold at most
 * 23 MiB. Thread-safe.
 */
public final class AnswerMemory {
    /** Six commits of 250 validators. */
    static final int OWN = 384 * 1024;

    static final int MOST_OF_ONE = 2 * AnswerFilter.MAX_KEPT;
    static final int RESERVE = 8 * 1024 * 1024;

    private final Map<String, Integer> held = new HashMap<>();
    private int borrowed;

    /** Room for one answer, empty at first. */
    public AnswerLease lease(String source) {
        return new AnswerLease(this, source);
    }

    synchronized boolean change(String source, int bytes) {
        int before = held.getOrDefault(source, 0);
        int after = before + bytes;
        int reserve = borrowed + Math.max(0, after - OWN) - Math.max(0, before - OWN);
        if (after > MOST_OF_ONE || reserve > RESERVE) {
            return false;
        }
        borrowed = reserve;
        if (after == 0) {
            held.remove(source);
        } else {
            held.put(source, after);
        }
        return true;
    }
}
