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
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Makes a membership durable, and records it for later elections, after Ratis has applied it or received it with a
 * snapshot.
 */
public final class GroupRecord {
    private final GroupFile file;
    private final SnapshotInstallation installation;
    private final KnownGroups groups;
    private final FailStop failStop;
    private volatile Consumer<TermIndex> beforeInstallation = snapshot -> {};

    public GroupRecord(GroupFile file, SnapshotInstallation installation, KnownGroups groups, FailStop failStop) {
        this.file = file;
        this.installation = installation;
        this.groups = groups;
        this.failStop = failStop;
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

    /** Sets what {@link #arriving} runs first, with the last entry of the snapshot. It may block. */
    void beforeInstallation(Consumer<TermIndex> preparation) {
        beforeInstallation = preparation;
    }

    SnapshotInstallation installation() {
        return installation;
    }

    private UncheckedIOException halted(long index, Path target, IOException cause) {
        String detail = "The membership from log entry " + index + " could not be written to " + target + ": "
                + DiskFault.rootReason(cause);
        failStop.halt(DiskFault.kind(cause), detail, cause);
        return new UncheckedIOException(detail, cause);
    }
}
