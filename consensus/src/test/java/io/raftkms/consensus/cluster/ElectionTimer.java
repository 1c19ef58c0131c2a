package io.raftkms.consensus.cluster;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;

/** Ends a follower's election timeout early. The safety of Raft does not depend on that time. */
@NullMarked
final class ElectionTimer {
    private ElectionTimer() {}

    /** Returns when the candidate is a ready leader. From now on, no other member stands for election. */
    static void elect(RatisClusterMember candidate, Collection<RatisClusterMember> members) {
        members.forEach(member -> member.standForElection(member.equals(candidate)));
        RaftCluster.patiently().pollInterval(Duration.ofMillis(100)).until(() -> {
            if (candidate.raft().isPresent()) {
                expire(candidate);
            }
            return candidate.leadership().ready();
        });
    }

    /** The member begins with a pre-vote, and requests votes only if it stands. Waits for the monitor of Ratis. */
    static void expire(RatisClusterMember member) {
        RaftServer.Division raft = member.running().division;
        synchronized (raft) {
            if (!raft.getInfo().isFollower() || !raft.getInfo().isAlive()) {
                return;
            }
            try {
                Method change = raft.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
                change.setAccessible(true);
                change.invoke(raft, /* skipPreVote */ false);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
