package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One chain's keys in the ledger at several times, also the sealed keys. The ledger keeps only some ten heights, which are
 * three seconds on a fast chain, and a check can wait longer than that for a node. Safe for several threads.
 */
@NullMarked
final class LedgerNotes {
    /** A note is taken once a second, so this limit covers a check that lasts about a minute. */
    private static final int MOST = 64;

    private final String chainId;
    private final LedgerCalls ledger;
    private final Deque<List<KeyState>> noted = new ArrayDeque<>();

    LedgerNotes(String chainId, LedgerCalls ledger) {
        this.chainId = chainId;
        this.ledger = ledger;
    }

    synchronized void note() {
        if (noted.size() == MOST) {
            noted.removeFirst();
        }
        noted.addLast(ledger.applied().keysOf(chainId));
    }

    /** Removes and returns the notes, the oldest first. The last one is the present state. */
    synchronized List<List<KeyState>> take() {
        note();
        List<List<KeyState>> states = List.copyOf(noted);
        noted.clear();
        return states;
    }
}
