package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.Step;

/**
 * Evidence of a chain's current height, collected from the requests of a validator node.
 *
 * <p>A node requests a precommit for a block only after it has seen two thirds of the prevotes for that block. Other
 * nodes send prevotes only for the height that the chain is currently deciding. However, a node whose disk was restored
 * from a backup can replay one such request from its own records, and a second from the records of a restored peer.
 *
 * <p>Complete evidence therefore takes three requests over the same connection: precommits for blocks at two
 * consecutive heights, and then a prevote for a block at the next height.
 *
 * @param height the height of the last precommit for a block, whether signed or refused; 0 if there is none
 * @param connection the connection on which that precommit arrived; 0 if unknown
 * @param inRow whether a precommit for a block at the preceding height arrived on the same connection
 */
public record NodeEvidence(long height, long connection, boolean inRow) {
    /** No precommit for a block was seen. */
    public static final NodeEvidence NONE = new NodeEvidence(0, 0, false);

    public NodeEvidence {
        if (height < 0) {
            throw new IllegalArgumentException("the height must not be negative");
        }
        if (height == 0 && (connection != 0 || inRow)) {
            throw new IllegalArgumentException("node evidence must be empty if no precommit was seen");
        }
    }

    /**
     * Whether this request completes the evidence that the chain has passed {@link #height}.
     *
     * @param over identifies the node's connection; 0 if it is not known
     */
    boolean isCompletedBy(Reservation request, long over) {
        return inRow
                && request.at().step() == Step.PREVOTE
                && !request.isForNil()
                && isNext(request.at().height(), over);
    }

    /** The evidence after another request. */
    NodeEvidence after(Reservation request, long over) {
        long asked = request.at().height();
        // Several nodes may use the key. A second request at the same height must not overwrite the evidence from the
        // first request.
        boolean news = request.at().step() == Step.PRECOMMIT && !request.isForNil() && asked != height;
        return news ? new NodeEvidence(asked, over, isNext(asked, over)) : this;
    }

    private boolean isNext(long asked, long over) {
        return height > 0 && asked - height == 1 && over != 0 && over == connection;
    }
}
