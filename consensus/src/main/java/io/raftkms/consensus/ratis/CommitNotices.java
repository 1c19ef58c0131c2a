package io.raftkms.consensus.ratis;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Piggybacks a commit notice on a call that the leader makes to a follower anyway, which saves a heartbeat and its
 * reply. The follower passes the notice to its own Ratis server in the form of a heartbeat.
 *
 * <p>A notice bypasses the {@link RaftGate}, so it is more restricted than a real heartbeat. It cannot change the term
 * or the leader, and it always identifies the committed entry, which Ratis checks against the log.
 */
public final class CommitNotices {
    private static final Logger LOG = LoggerFactory.getLogger(CommitNotices.class);

    private final RaftServer.Division division;

    public CommitNotices(RaftServer.Division division) {
        this.division = division;
    }

    /** The term of this leader, if it has committed the entry at this index and the entry belongs to that term. */
    public OptionalLong termOfCommit(long index) {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        if (!info.isLeader() || index < 0 || index > division.getRaftLog().getLastCommittedIndex()) {
            return OptionalLong.empty();
        }
        TermIndex entry = division.getRaftLog().getTermIndex(index);
        return entry != null && entry.getTerm() == term ? OptionalLong.of(term) : OptionalLong.empty();
    }

    /**
     * Delivers a notice only if this member follows the sender in the given term and does not know of the commit yet.
     */
    public void deliver(RaftPeerId sender, long term, long index) {
        DivisionInfo info = division.getInfo();
        if (info.getCurrentTerm() != term
                || !info.isFollower()
                || !sender.equals(info.getLeaderId())
                || index <= division.getRaftLog().getLastCommittedIndex()) {
            return;
        }
        AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(sender.toByteString())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(division.getMemberId().getGroupId().toByteString())))
                .setLeaderTerm(term)
                .setPreviousLog(TermIndex.valueOf(term, index).toProto())
                .setLeaderCommit(index)
                .build();
        try {
            CompletableFuture<?> unused = division.getRaftServer().appendEntriesAsync(heartbeat);
        } catch (IOException e) {
            LOG.debug("cannot deliver a commit notice; the next heartbeat will carry the commit index", e);
        }
    }
}
