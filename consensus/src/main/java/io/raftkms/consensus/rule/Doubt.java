package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.Objects;

/// The state of an unconfirmed mark, such as a mark that came from an operator or a file. Such a mark may be too low.
/// In that case the key has already signed above it elsewhere, and must not sign at those positions again.
///
/// The mark is confirmed once the chain's current height is known. That height comes either from the validator node's
/// requests ([NodeEvidence]) or, since version 4, from a confirm command that reports what the leader read from the
/// chain.
///
/// A request above an unconfirmed mark; the first matching row applies:
///
/// | # | request                                                  | decision                  | the mark afterward |
/// |---|----------------------------------------------------------|---------------------------|--------------------|
/// | 1 | any, with [MarkTrust#WITHOUT_FILE]                       | refuse                    | unconfirmed        |
/// | 2 | a prevote for a block, after precommits for blocks at    | decided as if a confirmed | confirmed          |
/// |   | the two preceding heights, all over one connection       | mark were at the end of   |                    |
/// |   |                                                          | the preceding height      |                    |
/// | 3 | more than one height above the mark, or [MarkTrust#NONE] | refuse                    | unconfirmed        |
/// | 4 | a proposal with [MarkTrust#NEXT_VOTE], before any vote   | refuse                    | unconfirmed        |
/// |   | for a block was reserved                                 |                           |                    |
/// | 5 | a proposal, or a vote for a block                        | reserve                   | unconfirmed        |
/// | 6 | a vote for nil at a height at which a vote for a block   | reserve                   | unconfirmed        |
/// |   | was reserved                                             |                           |                    |
/// | 7 | a vote for nil with [MarkTrust#WAITING_CHAIN], at most   | reserve                   | unconfirmed        |
/// |   | one height above `firstHeight` or `votedHeight`          |                           |                    |
/// | 8 | any other vote for nil                                   | refuse                    | unconfirmed        |
///
/// The rows that reserve exist for chains that cannot make progress without this validator. On such a chain, precommits
/// at two consecutive heights would never be requested. Votes for nil are restricted further, because a node that is
/// catching up requests a vote for nil at every old height.
///
/// @param trust determines which requests may be signed before confirmation; depends on the origin of the mark
/// @param since the log index of the last entry that accounted for possible use of the key by another signer; 0 if that
///     entry is older than version 4. A confirm command must quote this index
/// @param firstHeight the height of the mark when it became unconfirmed
/// @param votedHeight the height of the last vote for a block that was reserved since then; 0 if there is none
/// @param seen the evidence collected from requests above the mark
public record Doubt(MarkTrust trust, long since, long firstHeight, long votedHeight, NodeEvidence seen) {

    public Doubt {
        Objects.requireNonNull(trust, "trust");
        Objects.requireNonNull(seen, "seen");
        if (since < 0 || firstHeight < 0 || votedHeight < 0) {
            throw new IllegalArgumentException("heights and log indexes must not be negative");
        }
    }

    /** Returns the initial state of an unconfirmed mark that has just been set. */
    static Doubt in(HeightRoundStep mark, MarkTrust trust, long since) {
        return new Doubt(trust, since, mark.height(), 0, NodeEvidence.NONE);
    }

    /** Returns a copy that discards all evidence about the chain from before the given log index. */
    Doubt renewed(long index) {
        return new Doubt(trust, index, firstHeight, votedHeight, NodeEvidence.NONE);
    }

    /** Returns the state after a request for a height below the mark. */
    Doubt afterOldHeight() {
        return trust == MarkTrust.NEXT_BLOCK
                ? new Doubt(MarkTrust.NEXT_VOTE, since, firstHeight, votedHeight, seen)
                : this;
    }

    /** Whether a request above the mark may be signed before the mark is confirmed. */
    boolean allows(HeightRoundStep mark, Reservation request) {
        long height = request.at().height();
        if (!trust.allowsSigning() || height - mark.height() > 1) {
            return false;
        }
        if (request.at().step() == Step.PROPOSAL) {
            return trust != MarkTrust.NEXT_VOTE || votedHeight > 0;
        }
        if (!request.isForNil() || height == votedHeight) {
            return true;
        }
        return trust == MarkTrust.WAITING_CHAIN && height - Math.max(firstHeight, votedHeight) <= 1;
    }

    /** Returns the state after a request above the mark that did not confirm the mark. */
    Doubt after(Reservation request, boolean reserved, long connection) {
        boolean forBlock = request.at().step() != Step.PROPOSAL && !request.isForNil();
        long voted = reserved && forBlock ? request.at().height() : votedHeight;
        return new Doubt(trust, since, firstHeight, voted, seen.after(request, connection));
    }
}
