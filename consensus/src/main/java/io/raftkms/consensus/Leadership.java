package io.raftkms.consensus;

import java.util.Optional;

/**
 * The current leader, as far as this member knows.
 *
 * @param role this member's own role
 * @param leader the leader, which may be this member itself; empty if none is known
 * @param term Raft term
 * @param ready true on a leader that accepts commands (it has applied its first entry, is not stepping down, has
 *     replayed every entry that it had applied before it restarted, and has migrated the log)
 */
public record Leadership(RaftRole role, Optional<MemberId> leader, long term, boolean ready) {
    @Override
    public String toString() {
        String where = " in term " + term;
        return switch (role) {
            case STARTING -> "Raft is starting" + where;
            case CANDIDATE -> "no leader, this member is a candidate" + where;
            case LEADER -> "leads" + where + (ready ? "" : ", not ready yet");
            case FOLLOWER, LISTENER ->
                leader.map(one -> "follows " + one.name() + where).orElse("no leader" + where);
        };
    }
}
