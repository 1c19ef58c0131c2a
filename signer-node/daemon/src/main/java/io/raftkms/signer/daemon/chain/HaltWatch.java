package io.raftkms.signer.daemon.chain;

import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.ConsensusState;
import io.raftkms.signer.marks.rpc.HaltRule;
import io.raftkms.signer.marks.rpc.HaltedChain;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Applies the [HaltRule] for the status. The chain is *quiet* while no node shows a new block. The *patience* is five
/// of the chain's usual block intervals, but between 10 seconds and 2 minutes. Only time that this member has watched
/// counts, so a wrong clock cannot show a halt. A chain without any block is judged once the cluster has signed on it.
///
/// The first row that applies decides:
///
/// | if                                                                               | then                        |
/// |----------------------------------------------------------------------------------|-----------------------------|
/// | quiet for less than the patience                                                 | running; unknown if only an |
/// |                                                                                  |   old block was seen so far |
/// | a node has shown a higher block, or the cluster has signed above the next height | the node is behind          |
/// | the node has not begun the next height, as on a chain without empty blocks       | running                     |
/// | the node has been deciding the next height for half of the patience              | halted                      |
/// | `/consensus_state` cannot be read, and the blocks used to come regularly or the  | halted                      |
/// |   first one is missing                                                           |                             |
/// | anything else                                                                    | unknown                     |
///
/// A node that has lost its peers, or whose consensus has failed, shows all of this too. See [#isCorroborated].
final class HaltWatch {
    static final Duration LEAST_PATIENCE = Duration.ofSeconds(10);
    private static final Duration MOST_PATIENCE = Duration.ofMinutes(2);
    private static final Duration UNPROVEN_IDLE = Duration.ofMinutes(10);

    private static final Duration ASKS_EVERY = Duration.ofSeconds(5);
    private static final int FEWEST_INTERVALS = 5;
    private static final int MOST_HEADERS = 21;
    /** Blocks come regularly if no interval is longer than so many usual ones. */
    private static final int REGULAR = 3;

    enum Progress {
        UNKNOWN,
        RUNNING,
        HALTED,
        /** The nodes that answer are stuck below the chain's height, and tell nothing about the chain. */
        NODE_BEHIND
    }

    /**
     * The newest block.
     *
     * @param appearedNanos on the monotonic clock; from the header's time if the block was there before the watch began
     */
    record Tip(long height, long appearedNanos) {}

    private final ChainRpc rpc;
    private final Predicate<NodeStatus> isForeign;
    private final LongSupplier nanoTime;
    private final Clock clock;
    private final TreeMap<Long, Instant> headers = new TreeMap<>();

    private Optional<Tip> tip = Optional.empty();
    private Progress progress = Progress.UNKNOWN;
    private long quietSince;
    private long askedAt;
    private Optional<Long> decidingSince = Optional.empty();
    /** The first height below the tip that was answered since the tip itself. */
    private Optional<Long> lower = Optional.empty();

    /** The highest round that was seen at the open height. */
    private Optional<Integer> round = Optional.empty();

    private Optional<Long> roundRoseAt = Optional.empty();
    private boolean interrupted;
    private long waitsAt;
    private long signedHeight;

    /** What the last {@link #judge} has read, from a foreign node if one has the newest block. */
    private Optional<ConsensusState> votes = Optional.empty();

    private boolean votesAreForeign;

    /** @param isForeign whether a node is known not to be one of the validator's own */
    HaltWatch(ChainRpc rpc, Predicate<NodeStatus> isForeign, LongSupplier nanoTime, Clock clock) {
        this.isForeign = isForeign;
        this.rpc = rpc;
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    Optional<Tip> tip() {
        return tip;
    }

    Progress progress() {
        return progress;
    }

    /**
     * Whether there is a sign of a halt that the validator's own nodes cannot give, since they share binaries and peers:
     * a foreign node and a second node wait at the same height, or {@link #roundsFail}. Votes that a node merely has prove
     * nothing, since it may have received them before it got stuck.
     */
    boolean isCorroborated() {
        List<NodeStatus> waiting = rpc.answers().stream().filter(this::hasTip).toList();
        boolean agree = waiting.stream().anyMatch(isForeign) && (waiting.size() > 1 || signedHeight == waitsAt);
        return votes.filter(ConsensusState::isDecided).isEmpty() && (agree || roundsFail());
    }

    /** Whether a new round has begun recently, which takes votes of more than two thirds of the voting power. */
    boolean roundsFail() {
        return roundRoseAt.filter(at -> !hasPassed(at, MOST_PATIENCE)).isPresent();
    }

    /**
     * Whether the keys keep up with new rounds, for which a node needs peers, or a foreign node has their present votes.
     * That node must have another validator's vote too, because it may be a sentry that has lost its other peers.
     */
    boolean isDelivered(List<String> addresses) {
        return votes.filter(now -> now.height() == waitsAt && !now.isDecided())
                .filter(now -> roundsFail()
                        ? addresses.stream()
                                .map(now::votesOf)
                                .allMatch(own -> own.stream().anyMatch(vote -> vote.round() >= now.round() - 1))
                        : votesAreForeign
                                && addresses.stream().allMatch(now::hasPresentVoteOf)
                                && now.hasPresentVoteOfOthers(addresses))
                .isPresent();
    }

    /**
     * Whether a foreign node has not begun the next height, as on a chain without empty blocks. A sentry without peers
     * looks the same, so only another validator's node is believed for long.
     */
    boolean isIdle(Optional<ValidatorSet> validators) {
        boolean ofValidator = rpc.answers().stream()
                .filter(isForeign.and(this::hasTip))
                .anyMatch(node ->
                        validators.filter(set -> set.contains(node.validator())).isPresent());
        return votesAreForeign
                && votes.filter(ConsensusState::isIdle).isPresent()
                && (ofValidator || !hasPassed(tip.orElseThrow().appearedNanos(), UNPROVEN_IDLE));
    }

    /** An own node's votes, if {@link #judge} has read a foreign node's. Those lack a valid vote that has found no peer. */
    Optional<ConsensusState> readOwnVotes(Optional<ValidatorSet> validators) throws InterruptedException {
        Optional<ChainRpc> own = rpc.where(isForeign.negate().and(this::hasTip));
        return votesAreForeign && own.isPresent()
                ? consensusState(own.get(), validators, tip.orElseThrow().height())
                : Optional.empty();
    }

    private boolean hasTip(NodeStatus node) {
        return !node.catchingUp()
                && tip.filter(newest -> newest.height() == node.height()).isPresent();
    }

    /** The height that the chain was deciding at the last {@link #judge}. */
    long waitsAt() {
        return waitsAt;
    }

    /** No node could be read for a while, so the next block that is shown may be old. */
    void interrupt() {
        interrupted = true;
    }

    /** Takes note of the status of a node that is not catching up. */
    void saw(NodeStatus status) {
        long height = status.height();
        if (tip.isEmpty() || height > tip.get().height()) {
            advance(status, tip.isPresent() && !interrupted);
        } else if (height == tip.get().height()) {
            lower = Optional.empty();
        } else if (lower.isEmpty()) {
            lower = Optional.of(height);
        } else if (height > lower.get()) {
            // The chain was restarted at a lower height, or the only node that answers works its way up.
            headers.clear();
            advance(status, false);
        }
        interrupted = false;
    }

    /** Takes note of a commit that was read without a status. A final one shows that the next block exists. */
    void saw(Commit commit) {
        long height = commit.height() + (commit.isFinal() ? 1 : 0);
        if (height > tip.orElseThrow().height()) {
            rpc.noteBlock(height);
            headers.put(commit.height(), commit.time());
            advance(height, Duration.ZERO);
        }
    }

    private void advance(NodeStatus status, boolean justNow) {
        // At least zero, and short enough for nanoseconds whatever the header says.
        Duration age = justNow
                ? Duration.ZERO
                : between(Duration.ZERO, Duration.between(status.time(), clock.instant()), Duration.ofDays(36_500));
        headers.put(status.height(), status.time());
        advance(status.height(), age);
    }

    private void advance(long height, Duration age) {
        tip = Optional.of(new Tip(height, nanoTime.getAsLong() - age.toNanos()));
        votes = Optional.empty();
        if (headers.size() > MOST_HEADERS) {
            headers.pollFirstEntry();
        }
        lower = Optional.empty();
        beginQuiet(age.compareTo(patience()) < 0 ? Progress.RUNNING : Progress.UNKNOWN);
    }

    private void beginQuiet(Progress known) {
        progress = known;
        quietSince = nanoTime.getAsLong();
        askedAt = quietSince;
        decidingSince = Optional.empty();
        round = Optional.empty();
        roundRoseAt = Optional.empty();
    }

    /**
     * Whether the chain has been quiet for so long that {@link #judge} has something to do.
     *
     * @param signedHeight as for {@link #judge}
     */
    boolean isDue(long signedHeight) {
        return tip.filter(newest -> newest.height() > 0 || signedHeight > 0).isPresent()
                && hasPassed(quietSince, patience().dividedBy(2))
                && hasPassed(askedAt, ASKS_EVERY);
    }

    /**
     * Finds out why the chain is quiet.
     *
     * @param validators of the newest block or, without any, of the first one, if they could be read
     * @param signedHeight the highest height at which this cluster has signed on the chain
     * @return the consensus state, if it was read
     */
    Optional<ConsensusState> judge(Optional<ValidatorSet> validators, long signedHeight) throws InterruptedException {
        long newest = tip.orElseThrow().height();
        this.signedHeight = signedHeight;
        // A chain's first height need not be 1. A node may then fail to list the validators until it has a block.
        long height = newest > 0 ? newest : validators.map(ValidatorSet::height).orElse(signedHeight) - 1;
        waitsAt = height + 1;
        askedAt = nanoTime.getAsLong();
        if (lower.isPresent() || signedHeight - 1 > height) {
            conclude(Progress.NODE_BEHIND);
            return Optional.empty();
        }
        readHeadersBelow(newest);
        Optional<ConsensusState> state = readVotes(validators, newest);
        if (state.filter(now -> HaltRule.explainsQuiet(now, height)).isPresent()) {
            beginQuiet(Progress.RUNNING);
            return state;
        }
        state.filter(now -> now.height() == waitsAt).ifPresent(now -> sawRound(now.round()));
        if (state.isPresent() && decidingSince.isEmpty()) {
            decidingSince = Optional.of(askedAt);
        }
        if (decidingSince.isEmpty()) {
            conclude(newest == 0 || isOverdue() ? Progress.HALTED : Progress.UNKNOWN);
        } else if (hasPassed(decidingSince.get(), patience().dividedBy(2))) {
            conclude(Progress.HALTED);
        }
        return state;
    }

    private void sawRound(int now) {
        if (round.filter(before -> now > before).isPresent()) {
            roundRoseAt = Optional.of(askedAt);
        }
        round = Optional.of(Math.max(now, round.orElse(now)));
    }

    private void conclude(Progress found) {
        if (hasPassed(quietSince, patience())) {
            progress = found;
        }
    }

    private Optional<ConsensusState> readVotes(Optional<ValidatorSet> validators, long newest)
            throws InterruptedException {
        Optional<ChainRpc> foreign = rpc.where(isForeign.and(this::hasTip));
        votes = foreign.isPresent() ? consensusState(foreign.get(), validators, newest) : Optional.empty();
        votesAreForeign = votes.isPresent();
        if (votes.isEmpty() && (foreign.isEmpty() || rpc.answers().size() > 1)) {
            votes = consensusState(rpc, validators, newest);
        }
        return votes;
    }

    /** Providers often disable the call, and a node that waits for its signer does not answer it. */
    private static Optional<ConsensusState> consensusState(
            ChainRpc nodes, Optional<ValidatorSet> validators, long newest) throws InterruptedException {
        try {
            if (validators.isPresent()) {
                return Optional.of(nodes.consensusState(validators.get()));
            }
            return newest == 0 ? Optional.of(HaltedChain.votesAbove(nodes, 0)) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** A member that began to lead during a halt has seen only one block. */
    private void readHeadersBelow(long height) throws InterruptedException {
        try {
            for (long below = height - 1; below > 0 && headers.size() <= FEWEST_INTERVALS; below--) {
                if (!headers.containsKey(below)) {
                    headers.put(below, rpc.commit(below).time());
                }
            }
        } catch (IOException _) {
            // The headers that are known have to do.
        }
    }

    private boolean isOverdue() {
        List<Duration> intervals = intervals();
        Duration usual = usual();
        return intervals.size() >= FEWEST_INTERVALS
                && intervals.getLast().compareTo(usual.multipliedBy(REGULAR)) <= 0
                && hasPassed(quietSince, HaltRule.overdueAfter(usual));
    }

    private Duration patience() {
        return between(LEAST_PATIENCE, HaltRule.overdueAfter(usual()), MOST_PATIENCE);
    }

    /** The median, so that an earlier halt does not count. */
    Duration usual() {
        List<Duration> intervals = intervals();
        return intervals.isEmpty() ? Duration.ZERO : intervals.get((intervals.size() - 1) / 2);
    }

    /** In ascending order. */
    private List<Duration> intervals() {
        List<Duration> intervals = new ArrayList<>();
        headers.forEach((height, time) -> {
            Map.Entry<Long, Instant> before = headers.lowerEntry(height);
            if (before != null) {
                Duration all = Duration.between(before.getValue(), time);
                intervals.add(Duration.ofMillis(all.toMillis() / (height - before.getKey())));
            }
        });
        intervals.sort(null);
        return intervals;
    }

    private boolean hasPassed(long sinceNanos, Duration time) {
        return Duration.ofNanos(nanoTime.getAsLong() - sinceNanos).compareTo(time) >= 0;
    }

    private static Duration between(Duration least, Duration value, Duration most) {
        return value.compareTo(least) < 0 ? least : value.compareTo(most) > 0 ? most : value;
    }
}
