package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.Step;

/**
 * What the requests of a validator node have shown about the height of its chain.
 *
 * <p>A node asks for a precommit for a block only if it has seen two thirds of the prevotes for that block, and other
 * nodes send those only at the height that the chain is deciding. A node that was restored with its disk can still
 * repeat one such request from its own records, and one from the records of a restored neighbour. So the evidence is
 * complete only with the prevote for a block that follows precommits for blocks at the two heights below it, all over
 * one connection.
 *
 * @param height the height of the last precommit for a block, signed or refused; 0 for none
 * @param connection the connection over which that precommit came; 0 if it is not known
 * @param inRow whether the height below had such a precommit too, over the same connection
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
        // Several nodes may use the key: the one that asks second at a height must not hide what the first one asked.
        boolean news = request.at().step() == Step.PRECOMMIT && !request.isForNil() && asked != height;
        return news ? new NodeEvidence(asked, over, isNext(asked, over)) : this;
    }

    private boolean isNext(long asked, long over) {
        return height > 0 && asked - height == 1 && over != 0 && over == connection;
    }
}
