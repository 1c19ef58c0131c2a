package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.storage.DiskFault;
import io.raftkms.consensus.storage.GroupFile;
import io.raftkms.consensus.storage.SnapshotInstallation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.function.CheckedRunnable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a membership durable, and records it for later elections, after Ratis has applied it or received it with a
 * snapshot.
 *
 * <p>Ratis does not report a membership whose file it could not write. {@link #deliver} and {@link #closing} find such a
 * membership and write it again. That repairs the file, or shows whether the disk is full or broken.
 */
public final class GroupRecord {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRecord.class);

    private final GroupFile file;
    private final SnapshotInstallation installation;
    private final KnownGroups groups;
    private final FailStop failStop;
    private volatile Consumer<TermIndex> beforeInstallation = _ -> {};
    private volatile RaftServer.Division division;
    private volatile boolean failed;

    /** The thread that delivers a snapshot message, until Ratis reports that message's membership; otherwise null. */
    private volatile Thread awaitingReport;

    public GroupRecord(GroupFile file, SnapshotInstallation installation, KnownGroups groups, FailStop failStop) {
        this.file = file;
        this.installation = installation;
        this.groups = groups;
        this.failStop = failStop;
    }

    /** Called while Ratis starts, before it gets a message. */
    void attachTo(RaftServer.Division starting) {
        division = starting;
    }

    /** See {@link GroupFile#requireLoaded}. */
    void requireLoaded(long index) throws IOException {
        file.requireLoaded(index);
    }

    /**
     * Called when Ratis reports that it has written the membership to its file. The membership is durable when this
     * returns; otherwise the process exits. Called by the applying thread and by the thread that installs snapshots.
     */
    public synchronized void written(long term, long index, RaftConfigurationProto group) {
        if (Thread.currentThread().equals(awaitingReport)) {
            awaitingReport = null;
        }
        groups.applied(index);
        try {
            file.require(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setConfigurationEntry(group)
                    .build());
        } catch (IOException e) {
            throw halted(index, file.path(), e);
        }
    }

    /**
     * Called before Ratis gets the last message of a snapshot. The snapshot's membership is durable when this returns;
     * otherwise the process exits.
     */
    public void arriving(InstallSnapshotRequestProto last) {
        beforeInstallation.accept(TermIndex.valueOf(last.getSnapshotChunk().getTermIndex()));
        try {
            installation.begin(last);
        } catch (IOException e) {
            throw halted(last.getLastRaftConfigurationLogEntryProto().getIndex(), installation.path(), e);
        }
    }

    /**
     * Delivers a snapshot message to Ratis. If Ratis adopts the message's membership, that membership is durable when
     * this returns; otherwise the process exits. Deliver one message at a time.
     *
     * @param delivery calls Ratis on this thread. It may hide a failure, as the gRPC service does
     */
    public <E extends Exception> void deliver(InstallSnapshotRequestProto message, CheckedRunnable<E> delivery)
            throws E {
        MembershipWrites.awaitApplied(division);
        RaftConfiguration before = division.getRaftConf();
        awaitingReport = Thread.currentThread();
        try {
            delivery.run();
        } finally {
            if (awaitingReport != null) {
                awaitingReport = null;
                MembershipWrites.reportIfAdopted(division, before, message.getLastRaftConfigurationLogEntryProto());
            }
        }
    }

    /**
     * Called when Ratis has stopped applying entries, while its log is still open. If the next committed entry is a
     * membership, a failed write of its file may be the reason. Only Ratis's log line has the cause of that failure.
     *
     * @param applied the index of the last applied entry
     */
    void closing(long applied) throws IOException {
        RaftLog log = division.getRaftLog();
        if (failed || !log.isOpened() || log.getLastCommittedIndex() <= applied) {
            return;
        }
        LogEntryProto next = log.get(applied + 1);
        if (next != null && next.hasConfigurationEntry()) {
            written(next.getTerm(), next.getIndex(), next.getConfigurationEntry());
            LOG.warn(
                    "Ratis stopped before it had saved the membership from log entry {}; saved it to {}",
                    next.getIndex(),
                    file.path());
        }
    }

    /** Sets what {@link #arriving} runs first, with the last entry of the snapshot. It may block. */
    void beforeInstallation(Consumer<TermIndex> preparation) {
        beforeInstallation = preparation;
    }

    SnapshotInstallation installation() {
        return installation;
    }

    private UncheckedIOException halted(long index, Path target, IOException cause) {
        failed = true;
        String detail = "The membership from log entry " + index + " could not be written to " + target + ": "
                + DiskFault.rootReason(cause);
        failStop.halt(DiskFault.kind(cause), detail, cause);
        return new UncheckedIOException(detail, cause);
    }
}
