package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.storage.LogPosition;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/**
 * Records how much of this leader's log each follower has acknowledged. It does so whenever an entry is applied, before
 * the signature for that entry is released, because Ratis forgets the acknowledgements when the member stops leading.
 * The member that released a signature therefore knows, for as long as it runs, which followers hold the entry. An acknowledgement
 * counts only for the start that has sent it (decision 0036).
 */
public final class Acknowledgements {
    private final RaftServer.Division division;
    private final Supplier<Map<MemberStart, Long>> matchIndexes;
    private final DiskFacts diskFacts;

    /** @param matchIndexes on the leader, the highest index that the latest start of each follower has acknowledged */
    public Acknowledgements(
            RaftServer.Division division, Supplier<Map<MemberStart, Long>> matchIndexes, DiskFacts diskFacts) {
        this.division = division;
        this.matchIndexes = matchIndexes;
        this.diskFacts = diskFacts;
    }

    /**
     * Records the current acknowledgements. Thread-safe. A leader never truncates its own log, so its entry at an index
     * is the one that was acknowledged. Only committed entries are recorded: the next leader may truncate uncommitted
     * entries on a follower, and that follower's shorter log is then legitimate.
     */
    public void record() {
        long term = division.getInfo().getCurrentTerm();
        try {
            takeIn(term);
        } catch (RuntimeException e) {
            // Ratis asserts that a leader's term is the current term. That assertion also fails while a leader is being
            // deposed.
            if (leadsIn(term)) {
                throw e;
            }
        }
    }

    private void takeIn(long term) {
        if (!leadsIn(term)) {
            return;
        }
        RaftLog log = division.getRaftLog();
        long committed = log.getLastCommittedIndex();
        for (Map.Entry<MemberStart, Long> matched : matchIndexes.get().entrySet()) {
            Optional<LogPosition> entry = position(log, Math.min(matched.getValue(), committed));
            if (entry.isPresent() && leadsIn(term)) {
                diskFacts.acknowledged(matched.getKey(), entry.get());
            }
        }
    }

    private boolean leadsIn(long term) {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                && division.getInfo().isLeader()
                && division.getInfo().getCurrentTerm() == term;
    }

    /**
     * The position of the entry at this index. Empty for index 0, because Ratis also reports 0 before the first
     * acknowledgement.
     */
    public static Optional<LogPosition> position(RaftLog log, long index) {
        TermIndex entry = index > 0 ? log.getTermIndex(index) : null;
        return Optional.ofNullable(entry).map(LogPosition::of);
    }
}
