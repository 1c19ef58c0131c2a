package io.raftkms.consensus.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a received snapshot in place, and finishes an installation that a crash has interrupted. After the snapshot is in
 * place, Ratis drops the old log, and saves the snapshot's membership last. After a crash in between, the member would
 * have a stale membership, and an open segment to which the entry after the snapshot can never be appended.
 *
 * <p>The file {@code snapshot-installation} has the position and the membership of the snapshot that arrived last.
 * Nothing depends on it once the log continues after that snapshot.
 */
@NullMarked
public final class SnapshotInstallation {
    /** The directory that Ratis replaces instead of {@code sm}, next to it. Its content is never used. */
    public static final String DISCARDED = "sm-discarded";

    /** The prefix of the name to which Ratis moved {@code sm} in earlier releases, followed by the time. */
    private static final String MOVED_ASIDE = "sm.tmp";

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstallation.class);

    private final RaftFiles files;

    /** @param current {@code raft/GROUP-UUID/current} */
    public SnapshotInstallation(Path current) {
        files = new RaftFiles(current);
    }

    public Path path() {
        return files.current().resolve("snapshot-installation");
    }

    /** Durably records the last message of a snapshot, without the snapshot's data. Call it before Ratis gets it. */
    public void begin(InstallSnapshotRequestProto last) throws IOException {
        DurableFiles.replace(
                path(),
                InstallSnapshotRequestProto.newBuilder()
                        .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                                .setTermIndex(last.getSnapshotChunk().getTermIndex()))
                        .setLastRaftConfigurationLogEntryProto(last.getLastRaftConfigurationLogEntryProto())
                        .build()
                        .toByteArray());
    }

    /** The last entry of the snapshot that {@link #begin} has recorded. */
    public LogPosition arrived() throws IOException {
        TermIndexProto last = recorded().getSnapshotChunk().getTermIndex();
        return new LogPosition(last.getTerm(), last.getIndex());
    }

    /**
     * Durably adds the snapshot that {@link #begin} has recorded, and that Ratis has received, to the other snapshots.
     *
     * @return the index of its last entry
     */
    public long publish() throws IOException {
        RaftFiles.Snapshot snapshot = received().orElseThrow(() -> new IOException("the received snapshot is missing"));
        // The checksum comes first, so that the snapshot counts from the moment at which it appears.
        for (Path file : List.of(snapshot.md5(), snapshot.file())) {
            DurableFiles.copy(file, files.snapshotDirectory().resolve(file.getFileName()));
        }
        return snapshot.last().index();
    }

    /** Each transfer has a directory of its own. Ratis writes the checksum file when it has verified the snapshot. */
    private Optional<RaftFiles.Snapshot> received() throws IOException {
        LogPosition last = arrived();
        String name = SimpleStateMachineStorage.getSnapshotFileName(last.term(), last.index());
        return RaftFiles.list(transfers()).stream()
                .map(transfer -> new RaftFiles.Snapshot(transfer.resolve(name), last))
                .filter(snapshot -> snapshot.hasMd5() && Files.exists(snapshot.file()))
                .findAny();
    }

    private Path transfers() {
        return files.groupDirectory().resolve("tmp");
    }

    /**
     * Repairs the snapshot directory after an earlier release was interrupted. There, Ratis moved the directory aside,
     * or deleted it if that failed, before it renamed the received directory. A failed write left an empty checksum
     * file. The start checks examine the result like any other snapshot.
     */
    void restoreDirectory() throws IOException {
        Path directory = files.snapshotDirectory();
        if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS) && Files.exists(files.voteFile())) {
            Optional<Path> source = beside(MOVED_ASIDE).stream().max(Comparator.naturalOrder());
            if (source.isEmpty()) {
                source = received().map(snapshot -> snapshot.file().getParent());
            }
            if (source.isPresent()) {
                Files.move(source.get(), directory);
                LOG.warn(
                        "{} is missing after an interrupted installation; restored it from {}",
                        directory,
                        source.get());
            }
        }
        for (Path file : RaftFiles.list(directory)) {
            if (file.toString().endsWith(".md5") && Files.size(file) == 0) {
                Files.delete(file);
            }
        }
    }

    /** Deletes what transfers have left, and makes sure that the snapshot directory exists. Call it after the checks. */
    void cleanUp() throws IOException {
        for (String prefix : List.of(MOVED_ASIDE, DISCARDED)) {
            for (Path directory : beside(prefix)) {
                FileUtils.deleteFully(directory);
            }
        }
        FileUtils.deleteFully(transfers());
        if (Files.exists(files.voteFile()) && Files.notExists(files.snapshotDirectory())) {
            DurableFiles.createDirectory(files.snapshotDirectory());
        }
    }

    private List<Path> beside(String prefix) throws IOException {
        return RaftFiles.list(files.groupDirectory()).stream()
                .filter(path -> path.getFileName().toString().startsWith(prefix))
                .toList();
    }

    /**
     * Saves the membership of the newest snapshot, if that snapshot was received and the membership file is older. The
     * log may reach beyond the snapshot and still lack that membership, because Ratis has purged it.
     */
    void restoreMembership() throws IOException {
        Optional<RaftFiles.Snapshot> snapshot = files.newestSnapshot();
        if (snapshot.isPresent()) {
            Optional<LogEntryProto> group = membershipOf(snapshot.get().last());
            if (group.isPresent()) {
                new GroupFile(files).catchUp(group.get(), snapshot.get().last().index());
            }
        }
    }

    /** Whether a received snapshot had the membership of this entry, or a later membership. */
    boolean mayHaveBrought(long membershipIndex) throws IOException {
        LogEntryProto group = recorded().getLastRaftConfigurationLogEntryProto();
        return group.hasConfigurationEntry() && group.getIndex() >= membershipIndex;
    }

    /** The recorded membership, if the snapshot that arrived last ends at this entry. */
    Optional<LogEntryProto> membershipOf(LogPosition snapshot) throws IOException {
        LogEntryProto group = recorded().getLastRaftConfigurationLogEntryProto();
        return group.hasConfigurationEntry() && snapshot.equals(arrived()) ? Optional.of(group) : Optional.empty();
    }

    /**
     * Saves the membership and deletes the log, if the recorded snapshot is later than the whole log. Ratis would
     * otherwise use an uncommitted membership from that log. Without a record the log stays, so that the member cannot
     * catch up with a stale membership; it then needs the leader's next snapshot.
     *
     * @param scan of these files, after {@link RaftFiles#rewrite} has made the snapshot durable
     * @return true if the files have changed since the scan
     */
    boolean finish(LogScan scan) throws IOException {
        Optional<LogPosition> snapshot = scan.snapshot();
        long logEnd = scan.lastEntry().map(LogPosition::index).orElse(-1L);
        if (snapshot.isEmpty() || logEnd >= snapshot.get().index()) {
            return false;
        }
        Optional<LogEntryProto> group = membershipOf(snapshot.get());
        if (group.isEmpty()) {
            return false;
        }
        new GroupFile(files).replace(group.get());
        List<RaftFiles.Segment> segments = files.segments();
        // Newest first, so that another crash leaves no gap.
        for (int last = segments.size() - 1; last >= 0; last--) {
            Files.delete(segments.get(last).file());
            DurableFiles.forceDirectory(files.current());
        }
        return true;
    }

    private InstallSnapshotRequestProto recorded() throws IOException {
        try {
            return InstallSnapshotRequestProto.parseFrom(Files.readAllBytes(path()));
        } catch (NoSuchFileException | InvalidProtocolBufferException _) {
            return InstallSnapshotRequestProto.getDefaultInstance();
        }
    }
}
