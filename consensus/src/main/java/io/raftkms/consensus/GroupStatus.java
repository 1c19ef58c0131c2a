package io.raftkms.consensus;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The state of the cluster, as far as one member knows.
 *
 * @param commitIndex the highest index known to be committed
 * @param appliedIndex the highest index that this member has applied
 */
public record GroupStatus(Leadership leadership, long commitIndex, long appliedIndex, List<Member> members) {
    /**
     * @param address the advertised Raft address, {@code host:port}
     * @param lastHeard the time since the member last answered; the leader knows this for all members, and a follower
     *     only for the leader
     * @param matchIndex the highest index in the member's log; known only on the leader
     */
    public record Member(
            MemberId id, String address, RaftRole role, Optional<Duration> lastHeard, Optional<Long> matchIndex) {}
}
