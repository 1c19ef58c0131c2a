package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;

/** A node that has lost its signer retries a vote for minutes, and ignores SIGTERM meanwhile. Every block is missed then. */
@NullMarked
public final class StopOrder {
    /** Goes with any advice to stop a signer that still serves a node. */
    public static final String NODE_FIRST = "If the node will be restarted, stop the node before its signer.";

    private StopOrder() {}
}
