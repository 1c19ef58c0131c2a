package io.raftkms.signer.daemon.chain;

import io.raftkms.signer.marks.evidence.RetryPause;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Follows the validator set of one chain with few calls. On a busy chain some voting power changes in every block. So a
 * changed set is read at once only if a commit has a new key of ours, or lacks one of our keys and does not fit the known
 * set. If it lacks one and fits, the set is read every few seconds, and otherwise once a minute.
 */
final class ChainValidators {
    private static final long FRESH_NANOS = Duration.ofMinutes(1).toNanos();
    /** Reading the set for every missed vote would take longer than a fast chain needs for a block. */
    private static final long FRESH_IF_ABSENT_NANOS = Duration.ofSeconds(5).toNanos();

    private final ChainRpc rpc;
    private final LongSupplier nanoTime;
    private final RetryPause retry;
    /** A chain that begins above height 1 lists no validators until its first block. That must not delay the next read. */
    private final RetryPause retryBeforeFirstBlock;

    private Optional<ValidatorSet> set = Optional.empty();
    /** Of the height that a quiet chain is deciding. After a halt at a key switch, only this set has the new key. */
    private Optional<ValidatorSet> open = Optional.empty();

    private String hash = "";
    private long readNanos;

    ChainValidators(ChainRpc rpc, LongSupplier nanoTime) {
        this.rpc = rpc;
        this.nanoTime = nanoTime;
        this.retry = new RetryPause(nanoTime);
        this.retryBeforeFirstBlock = new RetryPause(nanoTime);
    }

    /** The set at the last commit that was followed; empty if it could not be read. */
    Optional<ValidatorSet> set() {
        return set;
    }

    /** @param own addresses for which the set has to be exact */
    void follow(Commit commit, Collection<String> own) throws InterruptedException {
        set = set.filter(known -> stillHolds(known, commit, own))
                .map(known -> new ValidatorSet(commit.height(), known.powers()));
        if (set.isEmpty() && retry.isOver()) {
            try {
                set = Optional.of(rpc.validators(commit));
                hash = commit.validatorsHash();
                readNanos = nanoTime.getAsLong();
                retry.reset();
            } catch (IOException _) {
                retry.failed();
            }
        }
    }

    /**
     * Follows the newest block, whose commit is not compared until there is another block.
     *
     * @param height 0 for the validators that are to make the chain's first block
     */
    void followNewest(long height, Collection<String> own) throws InterruptedException {
        RetryPause pause = height == 0 ? retryBeforeFirstBlock : retry;
        if (pause.isOver() && set.filter(known -> known.height() == height).isEmpty()) {
            try {
                if (height == 0) {
                    set = Optional.of(rpc.nextValidators(0));
                    hash = "";
                    readNanos = nanoTime.getAsLong();
                } else {
                    follow(rpc.commit(height), own);
                }
            } catch (IOException _) {
                pause.failed();
            }
        }
    }

    /** Returns the validators of the newest block, and those that only the open height has, which it reads once. */
    Optional<ValidatorSet> withOpenHeight(long newest) throws InterruptedException {
        if (newest > 0 && above(newest).isEmpty()) {
            try {
                open = Optional.of(rpc.nextValidators(newest + 1));
            } catch (IOException _) {
                open = Optional.empty();
            }
        }
        return set.map(known -> {
            Map<String, Long> powers = new HashMap<>(known.powers());
            above(known.height()).ifPresent(next -> powers.putAll(next.powers()));
            return new ValidatorSet(known.height(), powers);
        });
    }

    /** Empty unless the open height's set was read while this block was the newest. */
    Optional<ValidatorSet> above(long newest) {
        return open.filter(next -> next.height() == newest + 1);
    }

    private boolean stillHolds(ValidatorSet known, Commit commit, Collection<String> own) {
        if (!hash.isEmpty() && hash.equals(commit.validatorsHash())) {
            return true;
        }
        long age = nanoTime.getAsLong() - readNanos;
        if (commit.signers().containsAll(own)) {
            return age < FRESH_NANOS && own.stream().allMatch(known::contains);
        }
        // A validator that leaves the set makes it smaller, or makes room for a new signer.
        return age < FRESH_IF_ABSENT_NANOS
                && commit.validatorCount() == known.powers().size()
                && known.powers().keySet().containsAll(commit.signers());
    }
}
