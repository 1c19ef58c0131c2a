package io.raftkms.chaos.history;

import io.raftkms.chaos.chain.Sickness;
import java.util.Optional;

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
    SECOND_OPERATOR,
    /** The operator works at a terminal, does what is printed before a question, and loses the connection there. */
    INTERRUPTED,
    // These strike the chain "sick" and no member, so the check of isolation still applies.
    RPC_HANGS(Sickness.RPC_HANGS),
    RPC_DRIPS(Sickness.RPC_DRIPS),
    RPC_GARBLES(Sickness.RPC_GARBLES),
    RPC_LARGE(Sickness.RPC_LARGE),
    RPC_HUGE(Sickness.RPC_HUGE),
    NODE_FLOODS(Sickness.NODE_FLOODS),
    NODE_EXTENDS(Sickness.NODE_EXTENDS),
    NODE_GARBLES(Sickness.NODE_GARBLES),
    NODE_NEVER_READS(Sickness.NODE_NEVER_READS),
    NODE_RECONNECTS(Sickness.NODE_RECONNECTS);

    private final Sickness sickness;

    Mishap() {
        this(null);
    }

    Mishap(Sickness sickness) {
        this.sickness = sickness;
    }

    Optional<Sickness> sickness() {
        return Optional.ofNullable(sickness);
    }

    /** Whether the fault strikes a member, or a command while it sends a change. */
    boolean isInCluster() {
        return this != NONE && this != INTERRUPTED && sickness == null;
    }
}
