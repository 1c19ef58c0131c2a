package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What RPC shows about the validator's own nodes, and what other nodes confirm.
 *
 * @param syncingAt the newest block of the own nodes, if all of them that answer are catching up
 * @param stuckAt their newest block, if they get no other while the chain goes on
 * @param beforeGenesis whether the chain was enrolled as new, has nothing signed, and no node serves RPC yet
 * @param roundsFail whether the validators keep starting new rounds at a halted height
 * @param voteDelivered whether the validator's vote for the present step of a halted chain has left its own nodes
 * @param idle whether a node with another key confirms that the chain only waits for a transaction
 * @param blockMillis the usual time between two blocks; 0 if it is unknown
 * @param ownNodeRead whether one of the own nodes answers; otherwise it is unknown whether they are in sync
 */
@NullMarked
public record NodeFacts(
        @Nullable Long syncingAt,
        @Nullable Long stuckAt,
        boolean beforeGenesis,
        boolean roundsFail,
        boolean voteDelivered,
        boolean idle,
        long blockMillis,
        boolean ownNodeRead) {
    public static final NodeFacts UNKNOWN = new NodeFacts(null, null, false, false, false, false, 0, false);
}
