package io.raftkms.signer.daemon.admin;

import java.io.IOException;

/** Whether this member is drained; survives a restart. */
public interface DrainSwitch {
    boolean drained();

    /** Takes effect at once, and is durable when this returns. */
    void turn(boolean drained) throws IOException;
}
