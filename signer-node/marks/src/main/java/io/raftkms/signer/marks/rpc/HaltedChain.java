package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.admin.calls.Poller;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A chain that makes no blocks, as a command finds it before it sets a mark. A mark at or above {@link #waitsAt} keeps
 * such a chain halted for good if it needs this validator.
 *
 * @param waitsAt the height that the chain is trying to decide
 * @param votes the votes that a node has for that height
 */
public record HaltedChain(String chainId, long waitsAt, ValidatorSet validators, ConsensusState votes) {
    private static final int BLOCKS_FOR_INTERVAL = 10;
    private static final Duration BETWEEN_READS = Duration.ofMillis(250);
    private static final Duration SHORTEST_WATCH = Duration.ofSeconds(2);
    private static final Duration LONGEST_WATCH = Duration.ofSeconds(30);
    /** A header is one block older than its block, so on a running chain the newest one is one or two intervals old. */
    private static final int INTERVALS_ON_TIME = 3;
    /** An earlier halt among the last blocks inflates their mean interval. */
    private static final Duration OLDEST_ON_TIME = Duration.ofSeconds(30);

    /**
     * Whether the newest block is as recent as on a running chain. Unlike {@link #find}, this waits for no block, but it
     * trusts this host's clock and overlooks a halt that has only just begun.
     *
     * @param floor a height that the caller is about to close. The answer is false if the chain has no such block yet,
     *     because an overlooked halt could then be at a closed height
     */
    public static boolean isOnTime(ChainRpc chain, long floor, Clock clock) throws IOException, InterruptedException {
        NodeStatus newest = chain.current();
        Duration age = Duration.between(newest.time(), clock.instant());
        return newest.height() >= floor
                && !age.isNegative()
                && age.compareTo(OLDEST_ON_TIME) < 0
                && age.compareTo(interval(chain, newest).multipliedBy(INTERVALS_ON_TIME)) < 0;
    }

    /**
     * Waits for the next block, and applies the {@link HaltRule}. The chain is halted if the newest block is much older than usual, and none comes while this
     * call watches: the age alone would depend on this host's clock.
     *
     * @return empty if a block came, if the chain has no block yet, or if it only waits for a transaction
     * @throws IOException also if no block came and no node shows its votes
     */
    public static Optional<HaltedChain> find(ChainRpc chain, Clock clock) throws IOException, InterruptedException {
        NodeStatus newest = chain.current();
        if (newest.height() == 0) {
            return Optional.empty();
        }
        Duration interval = interval(chain, newest);
        Duration left = HaltRule.overdueAfter(interval).minus(Duration.between(newest.time(), clock.instant()));
        long watch = Math.min(
                LONGEST_WATCH.toMillis(), Math.max(SHORTEST_WATCH.plus(interval).toMillis(), left.toMillis()));
        Poller.Wait wait = Poller.SYSTEM.start(Duration.ofMillis(watch));
        boolean last = false;
        while (!last) {
            last = wait.isOver();
            if (chain.current().height() > newest.height()) {
                return Optional.empty();
            }
            if (!last) {
                // Not a pause: the member must see an interruption as such.
                wait.poller().sleep().sleep(BETWEEN_READS);
            }
        }
        ValidatorSet validators = chain.validators();
        try {
            ConsensusState state = stateAbove(chain, validators, newest.height());
            return HaltRule.explainsQuiet(state, newest.height())
                    ? Optional.empty()
                    : Optional.of(
                            new HaltedChain(chain.chainId(), newest.height() + 1, validators, withVotes(chain, state)));
        } catch (IOException e) {
            throw new QuietChainException(newest.height(), e);
        }
    }

    /**
     * The votes for the height that the chain is deciding.
     *
     * @param newest a block that the chain has, or 0 before its first block
     * @throws IOException also if the answer is from a node that does not have that block, or that shows no votes
     */
    public static ConsensusState votesAbove(ChainRpc chain, long newest) throws IOException, InterruptedException {
        return withVotes(
                chain, newest == 0 ? chain.firstConsensusState() : stateAbove(chain, chain.validators(), newest));
    }

    /** A node that shows no votes must never pass for one that has none. */
    private static ConsensusState withVotes(ChainRpc chain, ConsensusState state) throws IOException {
        if (!state.showsVotes()) {
            throw new IOException("node " + chain + ": the nodes of this chain do not report their votes");
        }
        return state;
    }

    private static ConsensusState stateAbove(ChainRpc chain, ValidatorSet validators, long newest)
            throws IOException, InterruptedException {
        ConsensusState votes = chain.consensusState(validators);
        if (votes.height() <= newest) {
            throw new IOException("node " + chain + ": it is deciding height " + votes.height()
                    + ", although the chain has block " + newest);
        }
        return votes;
    }

    private static Duration interval(ChainRpc chain, NodeStatus newest) throws IOException, InterruptedException {
        return interval(chain, newest.earliest(), newest.height(), newest.time());
    }

    /**
     * The mean interval of the blocks up to one block. The first block of a chain has the time of the genesis file, which
     * says nothing about the interval.
     *
     * @param earliest the oldest block that the node has
     */
    private static Duration interval(ChainRpc chain, long earliest, long block, Instant time)
            throws IOException, InterruptedException {
        long older = Math.max(block - BLOCKS_FOR_INTERVAL, Math.max(1, earliest) + 1);
        return older >= block
                ? SHORTEST_WATCH
                : Duration.between(chain.commit(older).time(), time).dividedBy(block - older);
    }

    /** The shorter mean of two runs of blocks up to one block, so that one earlier halt does not count. */
    public static Duration usualInterval(ChainRpc chain, long earliest, long block, Instant time)
            throws IOException, InterruptedException {
        long half = BLOCKS_FOR_INTERVAL / 2;
        if (block - BLOCKS_FOR_INTERVAL <= Math.max(1, earliest)) {
            return interval(chain, earliest, block, time);
        }
        Instant middle = chain.commit(block - half).time();
        Duration older = Duration.between(chain.commit(block - 2 * half).time(), middle);
        return Collections.min(List.of(older, Duration.between(middle, time))).dividedBy(half);
    }
}
