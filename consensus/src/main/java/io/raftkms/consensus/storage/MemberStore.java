package io.raftkms.consensus.storage;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * The member's own files, checked and open. Closed after Raft.
 *
 * @param run the number and id of this start, and the last entry that the previous start applied
 * @param runRecord must be notified of every applied entry
 * @param raftData the content of Raft's directory before Raft started
 * @param current {@code raft/GROUP-UUID/current}
 * @param known the entries that the member applied before this start. Until it has replayed all of them and
 *     {@link Watermark#verifyCovers} returns true, it submits nothing and is not a ready leader
 */
public record MemberStore(
        DataDirectory directory,
        DataLock lock,
        Identity identity,
        RunRecord run,
        Watermark watermark,
        RunRecordWriter runRecord,
        LogScan raftData,
        Path current,
        KnownLog known)
        implements AutoCloseable {
    /** Opens this member's records of the other members. The caller closes them before this store. */
    public PeersStore openPeers(FailStop failStop) throws MemberFaultException {
        return PeersStore.open(directory, run, failStop);
    }

    /**
     * Makes Raft votes durable, for {@code DurableVoteRpc} and the state machine.
     *
     * @param otherElectionWrites see {@link VoteDirectoryFsync}
     */
    public VoteDirectoryFsync voteDirectory(FailStop failStop, BooleanSupplier otherElectionWrites) {
        return new VoteDirectoryFsync(current, identity.member(), failStop, otherElectionWrites);
    }

    /** The file with the newest membership that Ratis has applied or received with a snapshot. */
    public GroupFile groupFile() {
        return GroupFile.in(current);
    }

    /** The configuration entries in Raft's files, oldest first. Ratis will start with the last one. */
    public List<LogEntryProto> memberships() throws MemberFaultException {
        // An interrupted purge can leave entries before the snapshot that were never committed.
        long snapshot = raftData.snapshot().map(LogPosition::index).orElse(-1L);
        Stream<LogEntryProto> logged =
                raftData.memberships().values().stream().filter(entry -> entry.getIndex() > snapshot);
        try {
            return Stream.concat(logged, groupFile().saved().stream())
                    .sorted(Comparator.comparingLong(LogEntryProto::getIndex))
                    .toList();
        } catch (IOException e) {
            throw DiskFault.reading(groupFile().path(), e);
        }
    }

    /**
     * Drops the {@link TornTail}, if there is one. Call it once, after the hello and before Raft starts, so that a
     * refused member keeps its log as it was found.
     */
    public void dropTornTail() throws MemberFaultException {
        if (raftData.torn().isPresent()) {
            TornTail tail = raftData.torn().get();
            try {
                tail.drop(run.startNumber());
            } catch (IOException e) {
                throw DiskFault.writing(tail.file(), e);
            }
        }
    }

    public LogDirectory logDirectory() {
        return new LogDirectory(new RaftFiles(current), run.startId());
    }

    public SnapshotInstallation installation() {
        return new SnapshotInstallation(current);
    }

    /** Makes everything durable, then releases the directory. */
    @Override
    public void close() throws IOException {
        try (lock;
                watermark) {
            runRecord.close();
        }
    }
}
