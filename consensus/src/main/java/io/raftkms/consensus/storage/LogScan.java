package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.ledger.Snapshot;
import io.raftkms.consensus.ledger.SnapshotCodec;
import io.raftkms.consensus.ledger.SnapshotDefect;
import io.raftkms.consensus.ledger.SnapshotFormatException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.CheckedJson.UnknownFormatException;
import io.raftkms.consensus.storage.DiskFault.Repair;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteFile;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteNames;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;

/**
 * The content of Raft's directory, read before Raft runs and without changing it.
 *
 * @param lastEntry the last entry of the log; empty if there is none
 * @param snapshot the last entry of the newest snapshot; empty if there is none
 * @param voteTerm the term in the Raft vote file; 0 before the first vote
 * @param terms the terms of the requested entries that are in the log, by index
 * @param memberships the configuration entries of the log, by index
 * @param torn what follows the last entry, and must be dropped before Raft runs
 */
public record LogScan(
        Optional<LogPosition> lastEntry,
        Optional<LogPosition> snapshot,
        long voteTerm,
        Map<Long, Long> terms,
        Map<Long, LogEntryProto> memberships,
        Optional<TornTail> torn) {

    public boolean isEmpty() {
        return lastEntry.isEmpty() && snapshot.isEmpty() && voteTerm == 0;
    }

    public long highestIndex() {
        return Math.max(
                lastEntry.map(LogPosition::index).orElse(-1L),
                snapshot.map(LogPosition::index).orElse(-1L));
    }

    /** The end of the log or of the snapshot, whichever is later. */
    public Optional<LogPosition> end() {
        return Stream.concat(lastEntry.stream(), snapshot.stream()).max(Comparator.naturalOrder());
    }

    /**
     * Reads and checks all files.
     *
     * @param wanted the entries whose terms {@link #requireReached} will need
     * @throws MemberFaultException {@link MessageCode#RAFT_LOG_DAMAGED}, {@link MessageCode#RAFT_LOG_TORN},
     *     {@link MessageCode#SNAPSHOT_DAMAGED}, {@link MessageCode#RAFT_GROUP_FILE_DAMAGED},
     *     {@link MessageCode#VOTE_FILE_DAMAGED}, {@link MessageCode#VOTE_FILE_OLD}
     */
    static LogScan of(RaftFiles files, int maxRecordBytes, Collection<LogPosition> wanted) throws MemberFaultException {
        try {
            GroupFile.check(files.configurationFile());
            Optional<RaftFiles.Snapshot> snapshot = files.newestSnapshot();
            if (snapshot.isPresent()) {
                readSnapshot(snapshot.get());
            }
            Optional<LogPosition> snapshotLast = snapshot.map(RaftFiles.Snapshot::last);
            Set<Long> indexes = new HashSet<>();
            wanted.forEach(position -> indexes.add(position.index()));
            snapshotLast.ifPresent(position -> indexes.add(position.index()));
            Map<Long, Long> terms = new HashMap<>();
            Map<Long, LogEntryProto> memberships = new HashMap<>();
            End end = scanSegments(files, maxRecordBytes, snapshotLast, entry -> {
                if (indexes.contains(entry.getIndex())) {
                    terms.put(entry.getIndex(), entry.getTerm());
                }
                if (entry.hasConfigurationEntry()) {
                    memberships.put(entry.getIndex(), entry);
                }
            });
            LogScan scan = new LogScan(
                    end.last(), snapshotLast, voteTerm(files), Map.copyOf(terms), Map.copyOf(memberships), end.torn());
            scan.requireTornNotApplied(files);
            scan.requireSnapshotFits(files);
            scan.requireVoteNotOlder(files);
            return scan;
        } catch (IOException e) {
            throw DiskFault.reading(files.current(), e);
        }
    }

    /** Reads a snapshot and checks it against its checksum file, its own content and its name. */
    static Snapshot readSnapshot(RaftFiles.Snapshot snapshot) throws MemberFaultException {
        Snapshot read;
        try {
            if (snapshot.hasMd5()) {
                File file = snapshot.file().toFile();
                MD5FileUtil.verifySavedMD5(file, MD5FileUtil.computeMd5ForFile(file));
            }
            read = SnapshotCodec.decode(Files.readAllBytes(snapshot.file()));
        } catch (SnapshotFormatException e) {
            if (e.reason() == SnapshotDefect.UNKNOWN_VERSION) {
                throw new UnknownFormatException(e.getMessage(), e).refusal("snapshot", snapshot.file());
            }
            throw snapshotDamaged(snapshot, e.getMessage(), e);
        } catch (IOException | IllegalArgumentException e) {
            throw snapshotDamaged(snapshot, e.getMessage(), e);
        }
        LogPosition last = new LogPosition(read.term(), read.index());
        if (!last.equals(snapshot.last())) {
            throw snapshotDamaged(snapshot, "it ends at " + last + ", but its file name says " + snapshot.last(), null);
        }
        return read;
    }

    private static MemberFaultException snapshotDamaged(RaftFiles.Snapshot snapshot, String reason, Exception cause) {
        return new MemberFaultException(
                MessageCode.SNAPSHOT_DAMAGED,
                "The snapshot " + snapshot.file() + " is damaged: " + reason + ". " + Repair.REPLACE,
                cause);
    }

    /** The last readable entry, and the torn write after it. */
    record End(Optional<LogPosition> last, Optional<TornTail> torn) {}

    private static End scanSegments(
            RaftFiles files, int maxRecordBytes, Optional<LogPosition> snapshot, Consumer<LogEntryProto> entries)
            throws IOException, MemberFaultException {
        long snapshotIndex = snapshot.map(LogPosition::index).orElse(-1L);
        Optional<LogPosition> last = Optional.empty();
        RaftFiles.Segment previous = null;
        Optional<TornTail> torn = Optional.empty();
        List<RaftFiles.Segment> segments = files.segments();
        for (RaftFiles.Segment segment : segments) {
            long due = last.map(LogPosition::index).orElse(-1L) + 1;
            boolean continues = segment.start() == due && (previous == null || !previous.open());
            // Ratis refuses such a log, so LogDirectory.finishPurge deletes the segments before this one.
            boolean bridged = segment.start() >= due && segment.start() <= snapshotIndex + 1;
            if (!continues && !bridged) {
                throw gap(segment, due, previous);
            }
            End end = SegmentScan.scanAllowingTornTail(segment, segments, maxRecordBytes, entries);
            if (end.last().isPresent()) {
                last = end.last();
            }
            torn = end.torn();
            previous = segment;
        }
        return new End(last, torn);
    }

    private static MemberFaultException gap(RaftFiles.Segment segment, long due, RaftFiles.Segment previous) {
        return new MemberFaultException(
                MessageCode.RAFT_LOG_DAMAGED,
                "The log segment " + segment.file() + " begins at entry " + segment.start() + ", but entry " + due
                        + " is expected"
                        + (previous == null ? "" : " after " + previous.file().getFileName())
                        + ". Either a segment is missing, or this segment does not belong to this log. "
                        + Repair.REPLACE);
    }

    private static long voteTerm(RaftFiles files) throws IOException, MemberFaultException {
        try {
            Path votes = VoteNames.selected(files);
            if (Files.exists(votes)) {
                return VoteFile.read(votes).term();
            }
        } catch (DamagedFileException e) {
            throw voteDamaged(files, "is damaged: " + e.getMessage(), e);
        }
        if (files.holdState()) {
            throw voteDamaged(files, "is missing, although there is a log or snapshot", null);
        }
        return 0;
    }

    private static MemberFaultException voteDamaged(RaftFiles files, String what, Exception cause) {
        return new MemberFaultException(
                MessageCode.VOTE_FILE_DAMAGED,
                "The Raft vote file " + files.voteFile() + " " + what
                        + ". This member may have lost the record of a Raft vote that it cast. " + Repair.REPLACE,
                cause);
    }

    private void requireTornNotApplied(RaftFiles files) throws IOException, MemberFaultException {
        if (torn.isEmpty()) {
            return;
        }
        if (snapshot.isPresent()) {
            torn.get().requireAfter(snapshot.get().index(), "the snapshot in " + files.snapshotDirectory());
        }
        Path membership = files.configurationFile();
        if (Files.exists(membership)) {
            long index = LogEntryProto.parseFrom(Files.readAllBytes(membership)).getIndex();
            // A membership that came with a snapshot can be ahead of the log.
            if (!new SnapshotInstallation(files.current()).mayHaveBrought(index)) {
                torn.get().requireAfter(index, membership.toString());
            }
        }
    }

    private void requireSnapshotFits(RaftFiles files) throws MemberFaultException {
        if (snapshot.isEmpty()) {
            return;
        }
        Long term = terms.get(snapshot.get().index());
        if (term != null && term != snapshot.get().term()) {
            throw new MemberFaultException(
                    MessageCode.SNAPSHOT_DAMAGED,
                    "The newest snapshot in " + files.snapshotDirectory() + " ends at " + snapshot.get()
                            + ", but the log has term " + term
                            + " at that index. Either the snapshot or the log belongs to a different member. "
                            + Repair.REPLACE);
        }
    }

    private void requireVoteNotOlder(RaftFiles files) throws MemberFaultException {
        long logTerm = Math.max(
                lastEntry.map(LogPosition::term).orElse(0L),
                snapshot.map(LogPosition::term).orElse(0L));
        if (voteTerm < logTerm) {
            throw new MemberFaultException(
                    MessageCode.VOTE_FILE_OLD,
                    "The Raft vote file " + files.voteFile() + " has term " + voteTerm
                            + ", but the log reaches term " + logTerm
                            + ". The file is an older copy, and later Raft votes are lost. " + Repair.REPLACE);
        }
    }

    /**
     * Requires that the log or snapshot still contains an entry that was applied.
     *
     * @param recordedIn the file that records the entry as applied, for the message
     * @throws MemberFaultException {@link MessageCode#RAFT_LOG_LOST}, or {@link TornTail#fault}
     */
    void requireReached(RaftFiles files, LogPosition applied, String recordedIn) throws MemberFaultException {
        if (torn.isPresent()) {
            torn.get().requireAfter(applied.index(), recordedIn);
        }
        if (applied.index() > highestIndex()) {
            throw lost(files, applied, recordedIn, highestIndex() < 0 ? "is empty" : "ends at entry " + highestIndex());
        }
        Long logTerm = terms.get(applied.index());
        if (logTerm != null ? logTerm != applied.term() : !snapshotCovers(applied)) {
            throw lost(
                    files,
                    applied,
                    recordedIn,
                    "has term "
                            + (logTerm != null
                                    ? logTerm
                                    : snapshot.map(LogPosition::term).orElse(0L)) + " at the applied index");
        }
    }

    private boolean snapshotCovers(LogPosition applied) {
        return snapshot.stream()
                .anyMatch(s -> s.index() > applied.index() ? s.term() >= applied.term() : s.equals(applied));
    }

    private static MemberFaultException lost(RaftFiles files, LogPosition applied, String recordedIn, String found) {
        return new MemberFaultException(
                MessageCode.RAFT_LOG_LOST,
                "The Raft data in " + files.groupDirectory() + " " + found + ", but " + recordedIn
                        + " says that this member has applied entry " + applied
                        + ". The directory was lost or replaced by an older copy. " + Repair.MOUNT_OR_REPLACE);
    }

    /**
     * Reads one log segment with Ratis's own reader, which changes nothing, and also detects damage that this reader
     * accepts: a record cut off by the end of the file, a wrong first index, a decreasing term.
     */
    static final class SegmentScan {
        /** {@code RaftLog1} at the head of each segment. */
        private static final int HEADER_BYTES = 8;

        private static final int CHECKSUM_BYTES = 4;

        private final RaftFiles.Segment segment;
        private final int maxRecordBytes;
        private final Consumer<LogEntryProto> entries;
        private Optional<LogPosition> last = Optional.empty();
        private long end = HEADER_BYTES;

        private SegmentScan(RaftFiles.Segment segment, int maxRecordBytes, Consumer<LogEntryProto> entries) {
            this.segment = segment;
            this.maxRecordBytes = maxRecordBytes;
            this.entries = entries;
        }

        /**
         * Passes every entry to the consumer. If the segment is damaged, the entries before the damage are still
         * passed.
         *
         * @return the last entry; empty if the segment is open and has none
         * @throws MemberFaultException {@link MessageCode#RAFT_LOG_DAMAGED}, {@link MessageCode#RAFT_LOG_TORN}
         */
        static Optional<LogPosition> scan(
                RaftFiles.Segment segment, int maxRecordBytes, Consumer<LogEntryProto> entries)
                throws MemberFaultException {
            SegmentScan scan = new SegmentScan(segment, maxRecordBytes, entries);
            scan.readAll();
            return scan.last;
        }

        /** Like {@link #scan}, but the last segment of the log may end with a {@link TornTail}. */
        static End scanAllowingTornTail(
                RaftFiles.Segment segment,
                List<RaftFiles.Segment> log,
                int maxRecordBytes,
                Consumer<LogEntryProto> entries)
                throws MemberFaultException {
            SegmentScan scan = new SegmentScan(segment, maxRecordBytes, entries);
            try {
                scan.readAll();
                return new End(scan.last, Optional.empty());
            } catch (MemberFaultException damage) {
                TornTail tail = new TornTail(segment.file(), scan.end, scan.nextIndex(), damage.fault());
                try {
                    if (segment.open() && segment.equals(log.getLast()) && tail.matchesFile(maxRecordBytes)) {
                        return new End(scan.last, Optional.of(tail));
                    }
                } catch (IOException e) {
                    damage.addSuppressed(e);
                }
                throw damage;
            }
        }

        private long nextIndex() {
            return last.map(l -> l.index() + 1).orElse(segment.start());
        }

        private void readAll() throws MemberFaultException {
            Path file = segment.file();
            try {
                LogSegment.readSegmentFile(
                        file.toFile(),
                        LogSegmentPath.matchLogSegment(file).getStartEnd(),
                        SizeInBytes.valueOf(maxRecordBytes),
                        CorruptionPolicy.EXCEPTION,
                        null,
                        this::accept);
                if (segment.open() && !zerosFrom(end)) {
                    throw torn("the file ends in the middle of a record", null);
                }
            } catch (IOException | IllegalStateException e) {
                throw damagedOrTorn(e);
            }
            if (!segment.open()
                    && last.stream().noneMatch(l -> l.index() == segment.end().getAsLong())) {
                throw damaged(
                        "its last readable entry is "
                                + last.map(LogPosition::toString).orElse("none"),
                        null);
            }
        }

        private void accept(LogEntryProto entry) {
            LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
            long expected = nextIndex();
            if (position.index() != expected || last.stream().anyMatch(l -> l.term() > position.term())) {
                throw new IllegalStateException("found entry " + position + ", but expected entry " + expected
                        + " with a term at least as high as the previous entry's term");
            }
            int length = entry.getSerializedSize();
            end += CodedOutputStream.computeUInt32SizeNoTag(length) + length + CHECKSUM_BYTES;
            last = Optional.of(position);
            entries.accept(entry);
        }

        private MemberFaultException damagedOrTorn(Exception cause) {
            try {
                if (segment.open() && zerosFrom(endOfRecordAt(end))) {
                    return torn(cause.getMessage(), cause);
                }
            } catch (IOException e) {
                cause.addSuppressed(e);
            }
            return damaged(cause.getMessage(), cause);
        }

        /**
         * The end of the record that begins at this offset, according to its own length, or the end of the file if that
         * comes first.
         */
        private long endOfRecordAt(long offset) throws IOException {
            try (InputStream in = from(offset)) {
                int first = in.read();
                if (first < 0) {
                    return offset;
                }
                int length = CodedInputStream.readRawVarint32(first, in);
                if (length < 0 || length > maxRecordBytes) {
                    return offset;
                }
                return offset + CodedOutputStream.computeUInt32SizeNoTag(length) + length + CHECKSUM_BYTES;
            }
        }

        private boolean zerosFrom(long offset) throws IOException {
            try (InputStream in = from(offset)) {
                for (int next = in.read(); next >= 0; next = in.read()) {
                    if (next != 0) {
                        return false;
                    }
                }
                return true;
            } catch (EOFException _) {
                return true;
            }
        }

        /** @throws EOFException if the file ends before this offset */
        private InputStream from(long offset) throws IOException {
            InputStream in =
                    new BufferedInputStream(new FileInputStream(segment.file().toFile()), 1 << 16);
            try {
                in.skipNBytes(offset);
                return in;
            } catch (IOException e) {
                in.close();
                throw e;
            }
        }

        private MemberFaultException torn(String reason, Exception cause) {
            return new MemberFaultException(
                    MessageCode.RAFT_LOG_TORN,
                    "The last record of the log, in " + segment.file() + " at byte " + end + ", is incomplete ("
                            + reason
                            + "). Power was probably lost during the write. This member cannot tell whether it"
                            + " acknowledged that record to the leader. " + Repair.REPLACE,
                    cause);
        }

        private MemberFaultException damaged(String reason, Exception cause) {
            return new MemberFaultException(
                    MessageCode.RAFT_LOG_DAMAGED,
                    "The log segment " + segment.file() + " is damaged at byte " + end + ": " + reason + ". "
                            + Repair.REPLACE,
                    cause);
        }
    }
}
