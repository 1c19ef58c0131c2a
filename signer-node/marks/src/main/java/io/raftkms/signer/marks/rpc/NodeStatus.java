package io.raftkms.signer.marks.rpc;

import java.time.Instant;
import java.util.Comparator;

/**
 * A node's answer to {@code /status}.
 *
 * @param height of the newest block; 0 before the first one
 * @param time in the header of the newest block: the median time of the precommits for the block before it, or with
 *     proposer-based timestamps the proposer's time
 * @param earliest height of the oldest block that the node has kept
 * @param catchingUp whether the node is in block sync or state sync, so that its newest block is old
 * @param validator the address of the key that the node uses, upper-case hex; empty if the node does not show it
 * @param id what tells this node from others; empty if the node does not show it
 */
public record NodeStatus(long height, Instant time, long earliest, boolean catchingUp, String validator, String id) {
    /** A node that is catching up comes after all others. */
    public static final Comparator<NodeStatus> NEWEST_FIRST = Comparator.comparing(NodeStatus::catchingUp)
            .thenComparing(Comparator.comparingLong(NodeStatus::height).reversed());

    /** What {@link #catchingUp} shows. A node that restarts on a halted chain reports it too, and one answer cannot tell. */
    String unfinishedSync() {
        return "the node is in sync mode at block " + height + ": it is catching up if that height rises, and otherwise"
                + " the whole chain may be halted";
    }
}
