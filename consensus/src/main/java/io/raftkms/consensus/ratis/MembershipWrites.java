package io.raftkms.consensus.ratis;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;

/**
 * The steps before and after every snapshot message, for which Ratis writes the message's membership to
 * {@code raft-meta.conf}. If that write fails, Ratis keeps using the membership, leaves an incomplete file, and tells
 * only the sender of the message.
 */
@NullMarked
final class MembershipWrites {
    private static final Duration APPLIED_CHECKED_EVERY = Duration.ofMillis(1);

    private MembershipWrites() {}

    /**
     * Waits until all committed entries are applied, or Raft is closed. The applying thread writes memberships through
     * the same temporary file. If both threads write at once, one rename fails, and that can close the group.
     */
    static void awaitApplied(RaftServer.Division division) {
        DivisionInfo raft = division.getInfo();
        while (raft.isAlive()
                && raft.getLastAppliedIndex() < division.getRaftLog().getLastCommittedIndex()) {
            LockSupport.parkNanos(APPLIED_CHECKED_EVERY.toNanos());
        }
    }

    /**
     * Reports the membership of a failed message to the state machine, if Ratis has begun to use that membership. The
     * state machine then repairs the file, or exits with the disk's fault.
     *
     * @param before the membership that was in effect before the message
     */
    @SuppressWarnings("ReferenceEquality") // Ratis creates a new object whenever it adopts a membership.
    static void reportIfAdopted(RaftServer.Division division, RaftConfiguration before, LogEntryProto sent) {
        RaftConfiguration now = division.getRaftConf();
        if (now != before && sent.hasConfigurationEntry() && now.getLogEntryIndex() == sent.getIndex()) {
            division.getStateMachine()
                    .event()
                    .notifyConfigurationChanged(sent.getTerm(), sent.getIndex(), sent.getConfigurationEntry());
        }
    }
}
