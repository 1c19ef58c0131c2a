package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.daemon.chain.WatchedKey.CommitResult;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether one key is in the validator set, and which commits lack its vote. Several commits in a row are a problem,
 * unless a takeover explains them.
 * A validator outside the set misses nothing.
 */
final class Attendance {
    static final int IN_A_ROW = 3;
    static final int WINDOW = 100;

    /** Every node gets a block too late now and then. */
    private static final int NIL_IN_A_ROW = 20;

    private static final Logger LOG = LoggerFactory.getLogger(Attendance.class);

    private enum Vote {
        PRESENT,
        SIGNED_BUT_MISSING,
        NOT_SIGNED
    }

    private final String chainId;
    private final String address;
    private final Deque<Vote> window = new ArrayDeque<>();
    private long missedInARow;
    private long takeoverInARow;
    private long lateInARow;
    private long nilInARow;
    private long upTo;
    /** As last seen, also while the set cannot be read. */
    private boolean outside;

    Attendance(String chainId, String address) {
        this.chainId = chainId;
        this.address = address;
    }

    /**
     * Counts a commit.
     *
     * @param set the validators at the commit's height, if they could be read
     * @return false if the validator was outside the set, so that nothing was counted
     */
    boolean add(Commit commit, CommitResult result, Optional<ValidatorSet> set, boolean inTakeover) {
        boolean present = commit.signers().contains(address);
        nilInARow = ReadBlock.markOf(commit, address, outside) == BlockMark.NIL ? nilInARow + 1 : 0;
        boolean wasOutside = outside;
        outside = !present && set.map(known -> !known.contains(address)).orElse(outside);
        if (outside != wasOutside) {
            String state =
                    outside ? "is not in the validator set (jailed or inactive)" : "is in the validator set again";
            LOG.info("chain {}: {} {} at block {}", chainId, address, state, commit.height());
        }
        if (outside) {
            endRow();
            return false;
        }
        if (present) {
            count(Vote.PRESENT);
            endRow();
        } else {
            missed(commit.height(), result == CommitResult.LATE);
            takeoverInARow += inTakeover ? 1 : 0;
        }
        return true;
    }

    private void missed(long height, boolean signed) {
        count(signed ? Vote.SIGNED_BUT_MISSING : Vote.NOT_SIGNED);
        missedInARow++;
        lateInARow = signed ? lateInARow + 1 : 0;
        upTo = height;
    }

    private void count(Vote vote) {
        window.addLast(vote);
        if (window.size() > WINDOW) {
            window.removeFirst();
        }
    }

    private void endRow() {
        missedInARow = 0;
        takeoverInARow = 0;
        lateInARow = 0;
    }

    boolean isOutside() {
        return outside;
    }

    /** Begins anew, when this member stops or begins to read commits. */
    void forget() {
        endRow();
        nilInARow = 0;
        window.clear();
        outside = false;
    }

    /** A problem while votes are missing. */
    Optional<Problem> warning() {
        if (missedInARow - takeoverInARow < IN_A_ROW) {
            return Optional.empty();
        }
        return Optional.of(ProblemKind.MISSED_BLOCKS.seen(
                "chain " + chainId + ": " + missedInARow + " commits in a row, up to block " + upTo
                        + ", lack the vote of " + address,
                "To see why, run: ",
                Remedy.run("chain missed").with(chainId).asOptional()));
    }

    /** A problem while the key precommits nil for blocks that the chain commits. Most chains count such a vote as present. */
    Optional<Problem> nilWarning() {
        return nilInARow < NIL_IN_A_ROW
                ? Optional.empty()
                : Optional.of(ProblemKind.NIL_VOTES.seen(
                        "the node of " + chainId + " voted for nil instead of the block in the last " + nilInARow
                                + " commits",
                        "Either the node rejects the blocks, or it gets them too late. Look for an invalid block in the"
                                + " node's log, and check its peers, clock and load"));
    }

    /** @param set the present validators, if they are known */
    KeyObservation observation(Optional<ValidatorSet> set, boolean votesNotCounted, long proposalsLostInARow) {
        int gaps = 0;
        int presentInARow = 0;
        Vote before = Vote.PRESENT;
        for (Vote vote : window) {
            gaps += before == Vote.PRESENT && vote != Vote.PRESENT ? 1 : 0;
            presentInARow = vote == Vote.PRESENT ? presentInARow + 1 : 0;
            before = vote;
        }
        return new KeyObservation(
                address,
                set.map(known -> known.contains(address)).orElse(null),
                set.map(known -> known.share(List.of(address))).orElse(null),
                window.size(),
                window.size() - Collections.frequency(window, Vote.PRESENT),
                Collections.frequency(window, Vote.SIGNED_BUT_MISSING),
                missedInARow,
                lateInARow,
                votesNotCounted,
                proposalsLostInARow,
                gaps,
                presentInARow,
                takeoverInARow);
    }
}
