package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailoverBudget;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that the leader's own disk is the only thing blocking the cluster. Ratis commits an entry only when the
/// leader has it on disk, and a leader whose disk hangs still sends heartbeats, so no other member stands for election.
///
/// A stalled leader gives up leadership passively: it sends no heartbeats, does not stand for election, and reports
/// that there is no leader. That report makes its links release the validator nodes to other members. The others then
/// elect a leader as if this member had died. That needs no disk, no lock and no answer from another member. It is safe
/// because it only drops messages.
///
/// | Situation                                                                  | Effect                           |
/// |----------------------------------------------------------------------------|----------------------------------|
/// | for [#LIMIT], this member has applied nothing because of its disk          | the stall begins                 |
/// | the same, but the other disks are slow too, or the others are no majority  | none: an election would not help |
/// | this member applies an entry, or its disk has completed all pending writes | the stall ends                   |
///
/// A stall thus needs followers that form a majority of the voters and wrote the next entry quickly. After a stall, the
/// member remains the leader if no other member was elected in the meantime.
///
/// [#run] needs a thread on which nothing waits for the disk.
public final class StalledLeader implements Runnable {
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /**
     * How long the leader waits for its disk. Even with the election that follows, a vote is signed well before the
     * validator node gives up after 5 s.
     */
    static final Duration LIMIT = FailoverBudget.DISK_STALL;

    /**
     * A longer time between two checks means that the whole process was suspended, which says nothing about the disk.
     */
    private static final Duration LONGEST_STEP = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(StalledLeader.class);

    private final Supplier<Progress> progress;
    private final Runnable changed;
    private final LongSupplier nanoTime;
    private long applied = -1;
    private long checkedNanos;
    private boolean waiting;
    private volatile long waitedNanos;

    /**
     * Log indexes of this member.
     *
     * @param quickOthers on a leader, the highest entry that followers forming a majority of the voters have written
     *     quickly; otherwise -1. May also be -1 if that entry is applied
     * @param writing whether the log writer is busy. A new leader commits nothing before the first entry of its term
     *     is fsynced, even if the next entry is
     */
    public record Progress(long quickOthers, long fsynced, long committed, long applied, boolean writing) {
        /**
         * Whether the log is not written yet, or the next entry is committed but not applied. Applying an entry also
         * writes to a file.
         */
        private boolean waitsForDisk() {
            return writing || fsynced <= applied || committed > applied;
        }
    }

    /**
     * @param progress must take no lock
     * @param changed runs when a stall begins or ends; must return immediately
     * @param nanoTime a monotonic clock
     */
    public StalledLeader(Supplier<Progress> progress, Runnable changed, LongSupplier nanoTime) {
        this.progress = progress;
        this.changed = changed;
        this.nanoTime = nanoTime;
    }

    public boolean isStalled() {
        return waitedNanos >= LIMIT.toNanos();
    }

    /** How long the next entry has been waiting only for this member's disk; zero if it is not waiting. */
    public Duration waited() {
        return Duration.ofNanos(waitedNanos);
    }

    @Override
    public void run() {
        Progress now = progress.get();
        long nanos = nanoTime.getAsLong();
        boolean before = isStalled();
        boolean moved = now.applied() != applied;
        // A stalled member soon stops being the leader, and then no longer knows the other members' progress.
        boolean waits = now.waitsForDisk() && (now.quickOthers() > now.applied() || (before && !moved));
        waitedNanos =
                waits && waiting && !moved ? waitedNanos + Math.min(nanos - checkedNanos, LONGEST_STEP.toNanos()) : 0;
        waiting = waits;
        applied = now.applied();
        checkedNanos = nanos;
        if (isStalled() == before) {
            return;
        }
        changed.run();
        if (before) {
            LOG.info("the disk of the data directory is responding again");
        } else {
            LOG.warn(
                    "giving up leadership: the disk of the data directory has not responded for {} ms. The other"
                            + " members can sign without this member",
                    LIMIT.toMillis());
        }
    }
}
