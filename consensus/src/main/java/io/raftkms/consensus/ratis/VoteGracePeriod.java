package io.raftkms.consensus.ratis;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Gives a candidate time to become leader after it has received this member's Raft vote. Applies only until a leader
 * has committed an entry for the first time since this member's start. Members that have just started need more than
 * one election timeout to commit their first entry. In that time a second candidate would win its pre-vote and end the
 * first candidate's term, a third one would end the second's, and so on.
 *
 * <p>It applies again while this member stops, because its successor may lead for the first time.
 *
 * <p>This class refuses only pre-votes, which promise nothing. Real votes follow the normal rules of Raft.
 */
public final class VoteGracePeriod {
    private final long patience;
    private final LongSupplier nanoTime;
    private Vote last;
    private boolean over;

    private record Vote(RaftPeerId candidate, long term, long at) {}

    /**
     * @param patience the length of the grace period, starting when the candidate receives the Raft vote
     * @param nanoTime the clock, like {@link System#nanoTime}
     */
    public VoteGracePeriod(Duration patience, LongSupplier nanoTime) {
        this.patience = patience.toNanos();
        this.nanoTime = nanoTime;
    }

    /**
     * Called when a candidate requests this member's Raft vote, or when this member votes for itself. Only the first
     * candidate of a term counts, as for the vote itself.
     */
    public synchronized void voted(RaftPeerId candidate, long term) {
        if (last == null || term > last.term()) {
            last = new Vote(candidate, term, nanoTime.getAsLong());
        }
    }

    /** True if this candidate may get a pre-vote now. */
    public synchronized boolean allows(RaftPeerId candidate) {
        return over
                || last == null
                || last.candidate().equals(candidate)
                || nanoTime.getAsLong() - last.at() > patience;
    }

    /**
     * Called when a leader has committed an entry. From then on pre-votes are not refused, so that a lost leader
     * is replaced as fast as possible.
     */
    public synchronized void end() {
        over = true;
    }

    /** Called when this member begins to stop. A refusal then delays a rival no more than this member's exit does. */
    public synchronized void resume() {
        over = false;
    }
}
