package io.raftkms.consensus.ratis;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of Ratis's state that is needed to check whether Ratis uses the newest membership in its log. */
public interface GroupLog {
    /** False once Raft shuts down; no other method may be called then. */
    boolean isOpen();

    /** Log index of the membership that Ratis uses; -1 if it uses the configured members. */
    long inEffect();

    long currentTerm();

    long lastIndex();

    /** Index of the last entry in the log or, if the log is empty, in the snapshot; -1 if there is neither. */
    long end();

    OptionalLong term(long index);

    boolean hasOtherEntry(long index);

    /** Term of the configuration entry at this index; empty if the log has no entry there or one of another kind. */
    OptionalLong groupTerm(long index);

    /**
     * Restores a membership that is in the log but that Ratis has dropped from memory. Delivers that configuration
     * entry once more, on behalf of the leader that has just sent a message. The delivered message does not raise the
     * commit index, because it is unknown whether the leader has the entry.
     *
     * @param sent the message that the leader has just sent
     * @throws IOException if Ratis still does not use this membership
     */
    void redeliver(long index, AppendEntriesRequestProto sent) throws IOException;

    /**
     * Makes Ratis also grant Raft votes to members that are not in the log yet; see {@link MissedVoters}.
     *
     * @param newest a membership beyond the end of the log
     * @throws IOException if this version of Ratis does not allow it
     */
    void voteFor(GroupConfiguration newest) throws IOException;

    static GroupLog of(RaftServer.Division division) {
        return new GroupLog() {
            @Override
            public boolean isOpen() {
                return division.getRaftLog().isOpened();
            }

            @Override
            public long inEffect() {
                return division.getRaftConf().getLogEntryIndex();
            }

            @Override
            public long currentTerm() {
                return division.getInfo().getCurrentTerm();
            }

            @Override
            public long lastIndex() {
                return Optional.ofNullable(division.getRaftLog().getLastEntryTermIndex())
                        .map(TermIndex::getIndex)
                        .orElse(-1L);
            }

            @Override
            public long end() {
                return division.getRaftLog().getNextIndex() - 1;
            }

            @Override
            public OptionalLong term(long index) {
                TermIndex entry = index < 0 ? null : division.getRaftLog().getTermIndex(index);
                return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.getTerm());
            }

            @Override
            public OptionalLong groupTerm(long index) {
                try {
                    LogEntryProto entry =
                            index < 0 ? null : division.getRaftLog().get(index);
                    return entry != null && entry.hasConfigurationEntry()
                            ? OptionalLong.of(entry.getTerm())
                            : OptionalLong.empty();
                } catch (IOException _) {
                    return OptionalLong.empty();
                }
            }

            @Override
            public void redeliver(long index, AppendEntriesRequestProto sent) throws IOException {
                new GroupRedelivery(division).deliver(index, sent);
            }

            @Override
            public void voteFor(GroupConfiguration newest) throws IOException {
                new MissedVoters(division).admit(newest);
            }

            @Override
            public boolean hasOtherEntry(long index) {
                try {
                    LogEntryProto entry = division.getRaftLog().get(index);
                    return entry != null && !entry.hasConfigurationEntry();
                } catch (IOException _) {
                    return false;
                }
            }
        };
    }

    /// Restores a membership that is in the log but that Ratis no longer uses.
    ///
    /// | The membership is         | It is delivered                         | Ratis then                       |
    /// |---------------------------|-----------------------------------------|----------------------------------|
    /// | not known to be committed | as an entry that the leader sends again | finds it in its log and uses it  |
    /// | committed                 | with a snapshot of an earlier term      | refuses the snapshot but uses it |
    ///
    /// Ratis ignores a committed entry that is sent again (decision 0056).
    static final class GroupRedelivery {
        private final RaftServer.Division division;

        GroupRedelivery(RaftServer.Division division) {
            this.division = division;
        }

        /**
         * @param sent a message from the leader; the membership is delivered on behalf of that leader
         * @throws IOException if Ratis still does not use the membership
         */
        void deliver(long index, AppendEntriesRequestProto sent) throws IOException {
            LogEntryProto group = division.getRaftLog().get(index);
            if (group == null || !group.hasConfigurationEntry()) {
                throw new IOException("the log has no membership entry at " + index);
            }
            if (!isCommitted(index)) {
                asEntry(group, sent);
            }
            if (!isInEffect(index) && isCommitted(index)) {
                asGroupOfSnapshot(group, sent);
            }
            if (!isInEffect(index)) {
                throw new IOException("Ratis accepted it neither as an entry nor as a membership change");
            }
        }

        private boolean isCommitted(long index) {
            return division.getRaftLog().getLastCommittedIndex() >= index;
        }

        private boolean isInEffect(long index) {
            return division.getRaftConf().getLogEntryIndex() >= index;
        }

        /** Delivers the membership as an entry. The first entry of a log has no previous entry. */
        private void asEntry(LogEntryProto group, AppendEntriesRequestProto sent) throws IOException {
            AppendEntriesRequestProto.Builder again = sent.toBuilder()
                    .clearEntries()
                    .clearCommitInfos()
                    .clearPreviousLog()
                    .addEntries(group)
                    .setLeaderCommit(division.getRaftLog().getLastCommittedIndex());
            if (group.getIndex() > 0) {
                TermIndex before = division.getRaftLog().getTermIndex(group.getIndex() - 1);
                if (before == null) {
                    return;
                }
                again.setPreviousLog(before.toProto());
            }
            division.getRaftServer().appendEntriesAsync(again.build());
        }

        /**
         * Delivers the membership with a snapshot of term 0. No leader has term 0, so Ratis refuses the snapshot, but
         * it uses the membership anyway.
         */
        private void asGroupOfSnapshot(LogEntryProto group, AppendEntriesRequestProto sent) throws IOException {
            InstallSnapshotRequestProto refused = InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(sent.getServerRequest())
                    .setLeaderTerm(0)
                    .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.getDefaultInstance())
                    .setLastRaftConfigurationLogEntryProto(group)
                    .build();
            MembershipWrites.awaitApplied(division);
            RaftConfiguration before = division.getRaftConf();
            try {
                division.getRaftServer().installSnapshot(refused);
            } catch (IOException e) {
                MembershipWrites.reportIfAdopted(division, before, group);
                // If only the file has failed, the state machine has repaired it.
                if (!isInEffect(group.getIndex())) {
                    throw e;
                }
            }
        }
    }

    /**
     * Makes Ratis grant Raft votes to a member that was added while this member was unreachable. In Raft, a voter
     * checks only that the candidate's log is at least as up to date as its own, because the candidate counts votes
     * using the membership in its own log. Ratis 3.3 also refuses a candidate that is not in the voter's log. If that
     * vote is needed for a majority, no leader can ever be elected.
     *
     * <p>As a workaround, this class gives Ratis an in-memory membership at the index just past the end of the log. The
     * first entry from a leader removes that membership, and so does a restart. It is a joint configuration of the
     * members in the log and the newest members, so winning an election or committing under it would require a majority
     * of both. In addition, this member requests no votes while it is in effect ({@link KnownGroups#newestInEffect}).
     */
    static final class MissedVoters {
        private static final Logger LOG = LoggerFactory.getLogger(MissedVoters.class);

        private final RaftServer.Division division;

        MissedVoters(RaftServer.Division division) {
            this.division = division;
        }

        /**
         * Does nothing if Ratis already knows these members. Also does nothing if the log ends in the middle of a
         * membership change, because that entry already lists the added member.
         */
        void admit(GroupConfiguration newest) throws IOException {
            RaftConfiguration now = division.getRaftConf();
            Collection<RaftPeer> voters = now.getCurrentPeers(RaftPeerRole.FOLLOWER);
            boolean admittedBefore =
                    now.getLogEntryIndex() >= division.getRaftLog().getNextIndex();
            if (admittedBefore || contain(voters, newest.voters())) {
                return;
            }
            RaftConfiguration change = ServerImplUtils.newRaftConfiguration(
                    peers(newest, false),
                    peers(newest, true),
                    division.getRaftLog().getNextIndex(),
                    List.copyOf(voters),
                    List.copyOf(now.getCurrentPeers(RaftPeerRole.LISTENER)));
            use(LogProtoUtils.toLogEntryProto(
                    change,
                    division.getInfo().getCurrentTerm(),
                    division.getRaftLog().getNextIndex()));
            LOG.info(
                    "no leader: new members were added while this member was unreachable. This member now also grants"
                            + " Raft votes to the new members. The voters are {}",
                    newest.voters());
        }

        private static boolean contain(Collection<RaftPeer> peers, Set<MemberId> members) {
            return members.stream()
                    .map(GroupLayout::peerId)
                    .allMatch(id -> peers.stream().anyMatch(peer -> peer.getId().equals(id)));
        }

        private static List<RaftPeer> peers(GroupConfiguration group, boolean listeners) {
            return group.members().stream()
                    .filter(member -> member.listener() == listeners)
                    .map(GroupLayout::peer)
                    .toList();
        }

        /**
         * Uses reflection to call the method that Ratis itself calls for entries from a leader. No public method sets a
         * membership without a log entry.
         */
        private void use(LogEntryProto change) throws IOException {
            try {
                Method state = division.getClass().getDeclaredMethod("getState");
                state.setAccessible(true);
                Object held = state.invoke(division);
                Method update = held.getClass().getDeclaredMethod("updateConfiguration", List.class);
                update.setAccessible(true);
                update.invoke(held, List.of(change));
            } catch (ReflectiveOperationException | RuntimeException e) {
                throw new IOException("cannot set the membership in this version of Ratis: " + PlainCause.of(e), e);
            }
        }
    }
}
