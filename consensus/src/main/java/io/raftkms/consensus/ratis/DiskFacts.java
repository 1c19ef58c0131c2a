package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.storage.LogPosition;

/**
 * Tracks the durable state of the members' disks. This member's state is reported to the others. The other members'
 * state is recorded so that data loss can be detected later.
 */
public interface DiskFacts {
    /** Reports what is now durable on this member's disk. */
    void forced(DurableState now);

    /** Records on the leader that a member acknowledged this entry. Returns immediately. */
    void acknowledged(MemberStart by, LogPosition entry);

    /** Records that another member granted this member its Raft vote in a term. Returns immediately. */
    void voted(MemberStart by, long term);

    /** Fsyncs everything that was recorded since the last call. */
    void saveRecords();
}
