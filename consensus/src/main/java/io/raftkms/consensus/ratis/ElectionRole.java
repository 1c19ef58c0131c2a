package io.raftkms.consensus.ratis;

import org.jspecify.annotations.NullMarked;

/** Whether this member leads, and whether it is then connected to all members. */
@NullMarked
public enum ElectionRole {
    LEADER,
    LEADER_WITHOUT_A_MEMBER,
    OTHER
}
