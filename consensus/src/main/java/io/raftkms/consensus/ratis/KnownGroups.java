package io.raftkms.consensus.ratis;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.RepeatedFailures;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers every membership that this member has seen, because Ratis forgets some. A membership takes effect as soon
/// as its configuration entry is in the log, but Ratis may drop it from memory when it receives a snapshot or entries,
/// even if it does not accept them (decision 0056).
///
/// A message from the leader that installs a snapshot and contains a membership:
///
/// | Message                                  | Delivered                                                  |
/// |------------------------------------------|------------------------------------------------------------|
/// | it has an older term than this member    | no: Ratis would refuse the snapshot but use the membership |
/// | its membership is in effect, or is later | yes                                                        |
/// | its membership is earlier                | only if the snapshot replaces the membership in effect     |
///
/// A snapshot replaces the membership in effect if the message contains the whole snapshot, the log ends at or before
/// the end of the snapshot, and that membership is a log entry of an earlier term than the leader's. The leader never
/// had that entry, so it is not committed, and it disappears together with the log.
///
/// Whether this member may count Raft votes using the membership in effect:
///
/// | Situation                                                                              | May count |
/// |----------------------------------------------------------------------------------------|-----------|
/// | Raft is not running                                                                    | no        |
/// | the log has a later configuration entry                                                | no        |
/// | its index is beyond the end of the log, or the log has a different entry at its index  | no        |
/// | a later membership is known, and the log has no other entry at that membership's index | no        |
/// | otherwise                                                                              | yes       |
///
/// In the third case, the membership came with a snapshot, from a leader that may not have committed it. A membership
/// is known if it was applied, installed with a snapshot, or read from the membership file at startup.
public final class KnownGroups {
    private static final Logger LOG = LoggerFactory.getLogger(KnownGroups.class);
    /**
     * The number of configuration entries to remember. Each election and each change of membership adds one; only the
     * last ones can matter.
     */
    private static final int KEPT = 64;

    /** Identifies a log entry: entries with the same index and term are the same on every member. */
    private record Entry(long index, long term) {}

    /**
     * May contain several entries for one index: an entry that a leader sends may replace the one in this member's log,
     * or may never get there.
     */
    private final NavigableSet<Entry> noted =
            new TreeSet<>(Comparator.comparingLong(Entry::index).thenComparingLong(Entry::term));

    private final RepeatedFailures failedRestores = new RepeatedFailures();
    private final RepeatedFailures failedGrants = new RepeatedFailures();

    private volatile GroupLog log;
    private long highest = -1;

    public synchronized void raftStarted(GroupLog now) {
        log = now;
        long index = now.inEffect();
        now.groupTerm(index).ifPresentOrElse(term -> note(index, term), () -> applied(index));
    }

    public synchronized void applied(long index) {
        highest = Math.max(highest, index);
    }

    /** Called for the entries that a leader sends; they may or may not get into the log. */
    public synchronized void sent(List<LogEntryProto> entries) {
        for (LogEntryProto entry : entries) {
            if (entry.hasConfigurationEntry()) {
                note(entry.getIndex(), entry.getTerm());
            }
        }
    }

    /**
     * Records the membership in effect. Must be called regularly, because the entries that a leader writes itself never
     * pass through {@link #sent}. The log may be truncated between the two reads and have a different entry at this
     * index. Such an entry must not be mistaken for a configuration entry that Ratis dropped.
     */
    public synchronized void observe() {
        if (runs()) {
            long index = log.inEffect();
            if (!isNoted(index)) {
                log.groupTerm(index).ifPresent(term -> note(index, term));
            }
        }
    }

    /**
     * True if the entry at this index is a recorded configuration entry. Called often, so it does not read the entry.
     */
    private boolean isNoted(long index) {
        OptionalLong term = log.term(index);
        return term.isPresent() && noted.contains(new Entry(index, term.getAsLong()));
    }

    private boolean runs() {
        return log != null && log.isOpen();
    }

    private void note(long index, long term) {
        noted.add(new Entry(index, term));
        if (noted.size() > KEPT) {
            noted.pollFirst();
        }
    }

    /**
     * The configuration entries in the log that are later than the one in effect, in ascending order. Ratis dropped
     * these.
     */
    public synchronized List<Long> dropped() {
        if (!runs()) {
            return List.of();
        }
        return noted.tailSet(new Entry(log.inEffect(), Long.MAX_VALUE), false).stream()
                .filter(later -> log.term(later.index()).equals(OptionalLong.of(later.term())))
                .map(Entry::index)
                .toList();
    }

    /**
     * Restores each membership that Ratis dropped when it processed these entries. Ratis drops every membership at or
     * after the first entry of a message, even if the entries are only a retransmission and the log already has later
     * ones. When it truncates the log, it drops every membership at or after the first removed entry, including a
     * membership that has just replaced that entry.
     *
     * <p>Call this under the same lock under which the message was delivered, but never while holding a monitor that
     * Ratis may wait for.
     */
    void restoreDropped(AppendEntriesRequestProto delivered) {
        GroupLog now = log;
        if (delivered.getEntriesCount() == 0 || now == null || delivered.getLeaderTerm() != now.currentTerm()) {
            return;
        }
        for (long index : dropped()) {
            try {
                now.redeliver(index, delivered);
                failedRestores.end(index);
                LOG.info("restored membership from log entry {}", index);
            } catch (IOException e) {
                if (failedRestores.isNew(index, e.toString())) {
                    LOG.warn("cannot restore membership from log entry {}: {}", index, e.getMessage());
                }
            }
        }
    }

    /**
     * Called while there is no contact with a leader, with a membership that may be missing from the log. Without this
     * call, Ratis would refuse its Raft vote to members that appear only in that membership.
     */
    public synchronized void missed(GroupConfiguration newest) {
        if (!runs() || newest.index() <= log.end()) {
            return;
        }
        try {
            log.voteFor(newest);
            failedGrants.end(this);
        } catch (IOException e) {
            if (failedGrants.isNew(this, e.toString())) {
                LOG.warn("cannot grant Raft votes to members that are not in this member's log: {}", e.getMessage());
            }
        }
    }

    /** True if the membership that Ratis uses is the newest one that this member knows. */
    public synchronized boolean newestInEffect() {
        if (!runs()) {
            return false;
        }
        if (!dropped().isEmpty()) {
            return false;
        }
        long inEffect = log.inEffect();
        if (inEffect > log.end() || log.hasOtherEntry(inEffect)) {
            return false;
        }
        return inEffect >= highest || log.hasOtherEntry(highest);
    }

    /** True if this message, which installs a snapshot or a part of one, may be delivered to Ratis. */
    synchronized boolean mayInstall(InstallSnapshotRequestProto request) {
        if (!runs() || request.getLeaderTerm() < log.currentTerm()) {
            return false;
        }
        if (!request.hasLastRaftConfigurationLogEntryProto()) {
            return true;
        }
        long inEffect = log.inEffect();
        return request.getLastRaftConfigurationLogEntryProto().getIndex() >= inEffect || replaces(request, inEffect);
    }

    private boolean replaces(InstallSnapshotRequestProto request, long inEffect) {
        InstallSnapshotRequestProto.SnapshotChunkProto chunk = request.getSnapshotChunk();
        boolean whole = request.hasSnapshotChunk() && chunk.getRequestIndex() == 0 && chunk.getDone();
        OptionalLong term = log.term(inEffect);
        return whole
                && chunk.getTermIndex().getIndex() >= log.lastIndex()
                && term.isPresent()
                && term.getAsLong() < request.getLeaderTerm();
    }
}
