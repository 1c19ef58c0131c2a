package io.raftkms.consensus.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/** Creates messages in which a leader sends a membership: as an entry or with a snapshot. */
public final class GroupMessages {
    private GroupMessages() {}

    /** A message with one configuration entry, from the leader of its term. */
    public static AppendEntriesRequestProto sent(long term, long index) {
        return AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(term)
                .addEntries(LogEntryProto.newBuilder().setIndex(index).setTerm(term))
                .build();
    }

    /** The last part of a snapshot, with the membership of the given entry. */
    public static InstallSnapshotRequestProto snapshot(long term, long index, long group) {
        return request(term, index, group, true);
    }

    /** An earlier part of a snapshot. */
    public static InstallSnapshotRequestProto piece(long term, long index, long group) {
        return request(term, index, group, false);
    }

    private static InstallSnapshotRequestProto request(long term, long index, long group, boolean done) {
        return InstallSnapshotRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setTermIndex(TermIndexProto.newBuilder().setTerm(term).setIndex(index))
                        .setDone(done))
                .setLastRaftConfigurationLogEntryProto(groupEntry(group, 0))
                .build();
    }

    public static LogEntryProto groupEntry(long index, long term) {
        return LogEntryProto.newBuilder()
                .setIndex(index)
                .setTerm(term)
                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                .build();
    }
}
