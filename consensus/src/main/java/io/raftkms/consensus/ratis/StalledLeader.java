package io.raftkms.consensus.ratis;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that only this leader's disk holds up the cluster. Ratis commits an entry only when the leader has it on
 * disk, and a leader whose disk hangs still sends heartbeats, so no other member stands for election.
 *
 * <p>A stalled leader gives up by doing nothing: it sends no heartbeats, does not stand for election, and reports that
 * it hears no leader, which makes its links leave the validator nodes to other members. The others then elect a leader
 * as if this one had died. That needs no disk, no lock and no answer from anybody. It is safe because it only loses
 * messages.
 *
 * <table>
 *   <caption>When a stall begins and ends</caption>
 *   <tr><td>for {@link #LIMIT}, this member has applied nothing because of its disk, although a majority of the voters
 *       without it wrote the next entry quickly<td>the stall begins
 *   <tr><td>the other disks are slow too, or the other members are no majority<td>nothing: an election would not help
 *   <tr><td>this member applies an entry, or its disk has done everything that it was asked<td>the stall ends. The
 *       member leads on if nobody was elected meanwhile
 * </table>
 *
 * <p>{@link #run} needs a thread on which nothing waits for the disk.
 */
public final class StalledLeader implements Runnable {
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /** With an election, a vote is then signed well before the validator node gives up after 5 s. */
    static final Duration LIMIT = Duration.ofSeconds(1);

    /** A longer time between two checks means that the whole process stood still, which says nothing about the disk. */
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
     * @param quickOthers on a leader, the highest entry that a majority of the voters without it has written quickly;
     *     otherwise -1. May also be -1 if that entry is applied
     */
    public record Progress(long quickOthers, long fsynced, long committed, long applied) {
        /** Whether the next entry is not fsynced, or is committed but not applied: applying writes a file too. */
        private boolean waitsForDisk() {
            return fsynced <= applied || committed > applied;
        }
    }

    /**
     * @param progress must take no lock
     * @param changed runs when a stall begins or ends; must return at once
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

    /** How long the next entry has waited for this disk alone; zero if it does not. */
    public Duration waited() {
        return Duration.ofNanos(waitedNanos);
    }

    @Override
    public void run() {
        Progress now = progress.get();
        long nanos = nanoTime.getAsLong();
        boolean before = isStalled();
        boolean moved = now.applied() != applied;
        // A member that has given up soon leads no more, and then knows nothing of the others.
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
                    "giving up leadership: the disk of the data directory has not responded for {} ms, "
                            + "and the other members can sign without this member",
                    LIMIT.toMillis());
        }
    }
}
