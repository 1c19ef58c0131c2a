package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.Objects;

/**
 * Says that a mark is unconfirmed: it came from a person or a file. If such a mark is too low, the key has signed above
 * it elsewhere and must not sign there again. The mark is confirmed once it is known where the chain is: by the
 * {@link NodeEvidence} of the validator node's requests or, from version 4 on, by a confirm command that reports what
 * the leader has read from the chain.
 *
 * <table>
 *   <caption>A request above an unconfirmed mark; the first row that matches decides</caption>
 *   <tr><th>request<th>decision<th>the mark afterwards
 *   <tr><td>any, with {@link MarkTrust#WITHOUT_FILE}<td>refuse<td>unconfirmed
 *   <tr><td>a prevote for a block, after precommits for blocks at the two heights below, all over one connection
 *       <td>as for a confirmed mark at the end of the height below<td>confirmed
 *   <tr><td>more than one height above the mark, or {@code Trust.NONE}<td>refuse<td>unconfirmed
 *   <tr><td>a proposal, or a vote for a block<td>reserve<td>unconfirmed
 *   <tr><td>a vote for nil at a height at which a vote for a block was reserved<td>reserve<td>unconfirmed
 *   <tr><td>a vote for nil, {@code Trust.WAITING_CHAIN}, and at most one height above the first mark or above such a
 *       vote for a block<td>reserve<td>unconfirmed
 *   <tr><td>any other vote for nil<td>refuse<td>unconfirmed
 * </table>
 *
 * <p>The rows that reserve are for chains that cannot go on without this validator: two precommits in a row would never
 * come. Votes for nil are the exception there, because a node that catches up asks for one at every old height.
 *
 * @param trust what the origin of the mark allows
 * @param since the log index of the last entry after which another signer may have had the key; a confirm command names
 *     it. 0 if that entry is older than version 4
 * @param firstHeight the height of the mark when it became unconfirmed
 * @param votedHeight the height of the last vote for a block that was reserved since; 0 for none
 * @param seen what the requests above the mark have shown
 */
public record Doubt(MarkTrust trust, long since, long firstHeight, long votedHeight, NodeEvidence seen) {

    public Doubt {
        Objects.requireNonNull(trust, "trust");
        Objects.requireNonNull(seen, "seen");
        if (since < 0 || firstHeight < 0 || votedHeight < 0) {
            throw new IllegalArgumentException("heights and log indexes must not be negative");
        }
    }

    /** The doubt in a mark that has just been set. */
    static Doubt in(HeightRoundStep mark, MarkTrust trust, long since) {
        return new Doubt(trust, since, mark.height(), 0, NodeEvidence.NONE);
    }

    /** The same doubt, for which nothing counts that was learned about the chain before this log index. */
    Doubt renewed(long index) {
        return new Doubt(trust, index, firstHeight, votedHeight, NodeEvidence.NONE);
    }

    /** Whether a request above the mark may be signed before the mark is confirmed. */
    boolean allows(HeightRoundStep mark, Reservation request) {
        long height = request.at().height();
        if (!trust.allowsSigning() || height - mark.height() > 1) {
            return false;
        }
        if (!request.isForNil() || height == votedHeight) {
            return true;
        }
        return trust == MarkTrust.WAITING_CHAIN && height - Math.max(firstHeight, votedHeight) <= 1;
    }

    /** The doubt that remains after a request above the mark. */
    Doubt after(Reservation request, boolean reserved, long connection) {
        boolean forBlock = request.at().step() != Step.PROPOSAL && !request.isForNil();
        long voted = reserved && forBlock ? request.at().height() : votedHeight;
        return new Doubt(trust, since, firstHeight, voted, seen.after(request, connection));
    }
}
