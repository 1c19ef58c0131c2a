package io.raftkms.consensus.hello;

import io.raftkms.consensus.message.MessageCode;

/** Receives the result of the hello. Each method is called at most once, from any thread. */
public interface HelloOutcome {
    /** Raft may start: a majority (including this member) allows it, and no member refused. */
    void accepted();

    /** This member must exit, even if Raft is already running. */
    void refused(MessageCode fault, String text);
}
