package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.storage.LogPosition;

/**
 * Records what is durable on this member's disk, to report it to the others, and what is durable on theirs, to
 * detect later that they lost data.
 */
public interface DiskFacts {
    /** Reports what is now durable on this member's disk. */
    void forced(DurableState now);

    /** Records on the leader that a member acknowledged this entry. Returns at once. */
    void acknowledged(MemberId by, LogPosition entry);

    /** Records that another member voted for this one in a term. Returns at once. */
    void voted(MemberId by, long term);

    /** Makes everything durable that was learnt since the last call. */
    void saveRecords();
}
