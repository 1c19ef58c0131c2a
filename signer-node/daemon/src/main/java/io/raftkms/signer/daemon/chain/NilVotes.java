package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.marks.rpc.Commit;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Whether one key keeps precommitting nil for blocks that the chain commits. Most chains count such a vote as present. */
@NullMarked
final class NilVotes {
    /** Every node gets a block too late now and then. */
    private static final int IN_A_ROW = 20;

    private long inARow;

    void add(Commit commit, String address) {
        boolean nil = commit.precommits()
                .getOrDefault(address, Optional.empty())
                .filter(vote -> vote.blockId().isNil())
                .isPresent();
        inARow = nil ? inARow + 1 : 0;
    }

    void forget() {
        inARow = 0;
    }

    Optional<Problem> warning(String chainId) {
        return inARow < IN_A_ROW
                ? Optional.empty()
                : Optional.of(ProblemKind.NIL_VOTES.seen(
                        "the node of " + chainId + " voted for nil instead of the block in the last " + inARow
                                + " commits",
                        "Either the node rejects the blocks, or it gets them too late. Look for an invalid block in the"
                                + " node's log, and check its peers, clock and load"));
    }
}
