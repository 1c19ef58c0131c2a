package io.raftkms.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.jspecify.annotations.NullMarked;

/// Says up to which entry this member's log is durable. No other class may answer that question (decision 0129).
///
/// Ratis's own flush index is wrong during a truncation. Ratis replaces the entries in memory immediately, but lowers
/// the index only when its log writer has changed the files. This class therefore takes the place of that index inside
/// Ratis. Ratis uses the index as the leader's own share of a majority, and as the limit of every member's commit
/// index. So a member applies and announces only entries that are on its own disk.
///
/// | Event                            | The answer becomes                                            |
/// |----------------------------------|---------------------------------------------------------------|
/// | the start                        | the end of the log or of the snapshot                         |
/// | an fsync of the log ends         | its last entry, but no entry that a queued truncation removes |
/// | a truncation is queued           | at most the last entry that stays                             |
/// | a received snapshot is installed | its last entry. The snapshot is durable, and the log was idle |
/// | a purge                          | unchanged: a durable snapshot contains the purged entries     |
///
/// The start checks have rewritten and fsynced the log and the snapshot. Ratis queues a truncation under the log's
/// write lock, so neither a new entry nor a commit can come first.
///
/// The answer is a single value, so no event can fall between two reads of it.
@NullMarked
public final class DurableLog {
    /** The first index that each queued or running truncation removes, oldest first. Guarded by this object. */
    private final Queue<Long> truncations = new ArrayDeque<>();

    private volatile long index = RaftLog.INVALID_LOG_INDEX;
    private volatile boolean truncating;

    /**
     * The index up to which every entry of the log is fsynced, or contained in a durable snapshot; -1 if there is none.
     * Takes no lock.
     */
    public long index() {
        return index;
    }

    /** True from the moment at which a truncation is queued until it is durable. Takes no lock. */
    public boolean isTruncating() {
        return truncating;
    }

    /**
     * Replaces the flush index of a log that Ratis has just opened, before the log gets an entry. Uses private fields
     * of Ratis 3.3.
     */
    void attachTo(RaftLog log) throws IOException {
        try {
            Object writer = writerOf(log);
            long loaded = log.getFlushIndex();
            written(loaded);
            FinalField.set(writer, "flushIndex", new FlushIndex(loaded));
        } catch (IllegalAccessException e) {
            throw new IOException(e.getMessage(), e);
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot guard the flush index of the log in this version of Ratis", e);
        }
    }

    private static Object writerOf(RaftLog log) throws ReflectiveOperationException {
        Field field = log.getClass().getDeclaredField("fileLogWorker");
        field.setAccessible(true);
        return field.get(log);
    }

    /** Called when the files are durable up to this index. They may still hold entries that memory has replaced. */
    synchronized void written(long last) {
        long durable = last;
        for (long first : truncations) {
            durable = Math.min(durable, first - 1);
        }
        index = durable;
    }

    /** Called when Ratis queues the removal of the entries from this index on. */
    synchronized void truncationQueued(long first) {
        truncations.add(first);
        truncating = true;
        written(index);
    }

    /** The first index that the oldest unfinished truncation removes. */
    synchronized long nextTruncation() {
        return truncations.element();
    }

    /** Called when the oldest unfinished truncation is durable. */
    synchronized void truncationDone() {
        truncations.remove();
        truncating = !truncations.isEmpty();
    }

    /** Ratis's log writer reports through these two methods, and everything in Ratis reads through {@link #get}. */
    private final class FlushIndex extends RaftLogIndex {
        FlushIndex(long loaded) {
            super("flushIndex", loaded);
        }

        @Override
        public long get() {
            return index();
        }

        @Override
        public boolean updateIncreasingly(long last, Consumer<Object> log) {
            boolean changed = super.updateIncreasingly(last, log);
            written(last);
            return changed;
        }

        @Override
        public boolean setUnconditionally(long last, Consumer<Object> log) {
            boolean changed = super.setUnconditionally(last, log);
            written(last);
            return changed;
        }
    }
}
