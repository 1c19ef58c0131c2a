package io.raftkms.consensus.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.NullMarked;

/**
 * Finishes the installation of a snapshot that a crash has interrupted. Ratis puts a received snapshot in place, then
 * drops the old log, and saves the snapshot's membership last. After a crash in between, the member would have a stale
 * membership, and an open segment to which the entry after the snapshot can never be appended.
 *
 * <p>The file {@code snapshot-installation} has the position and the membership of the snapshot that arrived last.
 * Nothing depends on it once the log continues after that snapshot.
 */
@NullMarked
public final class SnapshotInstallation {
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
        InstallSnapshotRequestProto begun = recorded();
        TermIndexProto position = begun.getSnapshotChunk().getTermIndex();
        if (!begun.getLastRaftConfigurationLogEntryProto().hasConfigurationEntry()
                || !snapshot.get().equals(new LogPosition(position.getTerm(), position.getIndex()))) {
            return false;
        }
        new GroupFile(files).replace(begun.getLastRaftConfigurationLogEntryProto());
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
        } catch (NoSuchFileException | InvalidProtocolBufferException none) {
            return InstallSnapshotRequestProto.getDefaultInstance();
        }
    }
}
