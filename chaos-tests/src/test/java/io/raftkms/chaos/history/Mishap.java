package io.raftkms.chaos.history;

/** The fault that a step meets. All faults heal before the next step. */
enum Mishap {
    NONE,
    /** The member that the pick counts to is down, until the step ends or its procedure needs all members. */
    MEMBER_DOWN,
    /** The leader gets SIGKILL just after the command has sent a change. */
    LEADER_KILLED,
    /** The command gets SIGKILL when the member answers a change. */
    COMMAND_KILLED,
    /** The connection breaks when the member answers a change. */
    REPLY_LOST,
    /** The leader is cut off from the other members when the command sends a change. */
    PARTITION,
    /** Another operator runs the same command at the same time. */
    SECOND_OPERATOR
}
