package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.storage.DiskFault;
import io.raftkms.consensus.storage.GroupFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/**
 * Makes a membership durable, and records it for later elections, after Ratis has applied it or received it with a
 * snapshot.
 */
public final class GroupRecord {
    private final GroupFile file;
    private final KnownGroups groups;
    private final FailStop failStop;

    public GroupRecord(GroupFile file, KnownGroups groups, FailStop failStop) {
        this.file = file;
        this.groups = groups;
        this.failStop = failStop;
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
            String detail = "The membership from log entry " + index + " could not be written to " + file.path() + ": "
                    + DiskFault.rootReason(e);
            failStop.halt(DiskFault.kind(e), detail, e);
            throw new UncheckedIOException(detail, e);
        }
    }
}
