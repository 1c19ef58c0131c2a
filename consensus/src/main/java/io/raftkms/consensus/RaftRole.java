package io.raftkms.consensus;

/** Raft roles; {@code STARTING} until the Raft server runs. */
public enum RaftRole {
    STARTING,
    FOLLOWER,
    CANDIDATE,
    LEADER,
    LISTENER
}
