package io.raftkms.consensus.ratis;

import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.storage.LogPosition;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Runs every second. Publishes how much of the log is durable on this member's disk, so that the other members can
 * remember it. On the leader, also records acknowledgements, because some arrive after their entry was already applied.
 * Then fsyncs the records of the other members.
 */
public final class DurabilityWatch implements Runnable {
    private final RaftServer.Division division;
    private final DurableLog durable;
    private final Acknowledgements acknowledgements;
    private final LongSupplier votedTerm;
    private final DiskFacts diskFacts;
    private Optional<LogPosition> end = Optional.empty();

    /** @param votedTerm the durable term in the Raft vote file */
    public DurabilityWatch(
            RaftServer.Division division,
            DurableLog durable,
            Acknowledgements acknowledgements,
            LongSupplier votedTerm,
            DiskFacts diskFacts) {
        this.division = division;
        this.durable = durable;
        this.acknowledgements = acknowledgements;
        this.votedTerm = votedTerm;
        this.diskFacts = diskFacts;
    }

    @Override
    public void run() {
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                && division.getRaftLog().isOpened()) {
            end = ownEnd().or(() -> end);
            diskFacts.forced(new DurableState(votedTerm.getAsLong(), end));
            acknowledgements.record();
        }
        diskFacts.saveRecords();
    }

    /**
     * The last entry that is both durable and committed. An entry that is durable but not committed may be truncated.
     * The commit index is beyond the durable index only during the installation of a snapshot. The log may then still
     * show entries that contradict the snapshot.
     */
    private Optional<LogPosition> ownEnd() {
        long committed = division.getRaftLog().getLastCommittedIndex();
        return committed <= durable.index()
                ? Acknowledgements.position(division.getRaftLog(), committed)
                : Optional.empty();
    }
}
