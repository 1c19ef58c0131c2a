package io.raftkms.consensus.ratis;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;

/** Tracks how long each voter has been unreachable for this member's Raft vote requests. */
public final class UnreachableVoters {
    /**
     * Failures within this time belong to one election. The time is longer than a pre-vote plus a Raft vote, and
     * shorter than gRPC's first reconnect delay.
     */
    static final Duration SAME_ELECTION = Duration.ofMillis(500);

    private final LongSupplier nanoTime;
    private final Map<RaftPeerId, Long> since = new ConcurrentHashMap<>();

    /** @param nanoTime a monotonic clock */
    public UnreachableVoters(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Called when a voter answered or became leader. A later failure then counts as a new outage. */
    public void markReachable(RaftPeerId voter) {
        since.remove(voter);
    }

    /**
     * Called when a voter cannot be reached. Returns true if it could not be reached in an earlier election either,
     * at most once for each election. Returns false for the leader that has just died, because asking it twice
     * would delay the election exactly when speed matters.
     */
    boolean wasUnreachableBefore(RaftPeerId voter) {
        long now = nanoTime.getAsLong();
        Long then = since.putIfAbsent(voter, now);
        if (then == null || now - then < SAME_ELECTION.toNanos()) {
            return false;
        }
        since.put(voter, now);
        return true;
    }
}
