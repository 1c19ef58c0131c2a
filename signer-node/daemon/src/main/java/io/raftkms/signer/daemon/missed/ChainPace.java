package io.raftkms.signer.daemon.missed;

import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.daemon.chain.ReadBlock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The usual timing of one chain, learned from blocks that have the validator's vote. It tells when a signature was due, how long
 * the node may wait for its signer, and whether the other validators explain a miss.
 *
 * <p>The clocks of the chain, the node and this member may show any time. Only intervals are compared: if the chain made a block
 * 7 s after one for which the node asked in time, then the request was due 7 s after that earlier request.
 */
@NullMarked
final class ChainPace {
    static final int SAMPLES = 20;

    private static final long STEADY_MS = 4_000;
    private static final long SHORTEST_BLOCK_MS = 200;

    /** Waits differ by about this much on a healthy host. */
    private static final long NOISE_MS = 100;

    /** CometBFT's default {@code timeout_commit}. */
    private static final long DEFAULT_WAIT_MS = 1_000;

    private static final int MOST_PROPOSERS = 1000;

    /** By address, how many more of its last blocks left out a single vote than included it. */
    private final Map<String, Integer> leftOut = new HashMap<>();

    private long usualAbsent;
    /** From the last time without any miss. */
    private OptionalLong includedWaitMs = OptionalLong.empty();

    private OptionalLong byRequests = OptionalLong.empty();
    private long byReading;
    private long steadySinceMs;
    private boolean steady;
    private long blockMs = 1000;

    /** Stands in until a vote has been included. A commit is read after the next block, and half a check interval later. */
    void read(ReadBlock newest, long nowMs) {
        long offset = nowMs - newest.timeMs() - CommitWatch.CHECK_INTERVAL.toMillis() / 2;
        if (Math.abs(offset - byReading) > STEADY_MS) {
            byReading = offset;
            steadySinceMs = nowMs;
        }
        // A node that is stuck or catching up does not deliver blocks at the chain's pace.
        steady = nowMs - steadySinceMs > 2 * STEADY_MS;
    }

    /**
     * @param earlier the last blocks that were recorded
     * @param later the blocks after them, which begin with the one in question
     */
    void learn(List<ReadBlock> earlier, List<ReadBlock> later, List<Asked> requests) {
        List<ReadBlock> all = Stream.concat(earlier.stream(), later.stream()).toList();
        quartile(IntStream.range(1, all.size())
                        .filter(i -> all.get(i).height() == all.get(i - 1).height() + 1)
                        .mapToLong(i -> all.get(i).timeMs() - all.get(i - 1).timeMs()))
                .ifPresent(usual -> blockMs = Math.max(SHORTEST_BLOCK_MS, usual));

        quartile(all.stream().filter(block -> block.mark().hasVote()).mapToLong(ReadBlock::othersAbsent))
                .ifPresent(usual -> usualAbsent = usual);
        Map<Long, List<Asked>> byHeight =
                requests.stream().filter(one -> one.code() == null).collect(Collectors.groupingBy(Asked::height));
        List<Long> offsets = new ArrayList<>();
        List<Long> waits = new ArrayList<>();
        for (ReadBlock block : all) {
            List<Asked> asked = byHeight.getOrDefault(block.height(), List.of()).stream()
                    .filter(one -> block.mark().hasVote() && one.round() == block.round())
                    .toList();
            asked.stream()
                    .filter(one -> one.step() == Step.PRECOMMIT)
                    .findFirst()
                    .ifPresent(vote -> {
                        long waitedMs = asked.stream()
                                .filter(one -> one.connection() == vote.connection())
                                .mapToLong(Asked::tookMs)
                                .sum();
                        // Without the waits, so that a signer that is always slow does not become the standard.
                        offsets.add(vote.answeredMs() - waitedMs - block.timeMs());
                        waits.add(waitedMs);
                    });
        }
        // The last votes before an outage are often late already, so one or two of them prove nothing.
        if (offsets.size() >= ChainRecorder.VOTES_AFTER) {
            byRequests = quartile(offsets.stream().mapToLong(Long::longValue));
        }
        if (earlier.size() >= ChainRecorder.VOTES_AFTER
                && waits.size() >= earlier.size()
                && earlier.stream().allMatch(block -> block.mark().hasVote())) {
            includedWaitMs = quartile(waits.stream().limit(earlier.size()).mapToLong(Long::longValue));
        }
    }

    /** Counts for the proposer of {@code next} whether it has included the validator's vote for {@code block}. */
    void proposed(ReadBlock block, ReadBlock next) {
        if (block.mark().hasVote()) {
            leftOut.computeIfPresent(next.proposer(), (_, count) -> count > 1 ? count / 2 : null);
        } else if (block.mark() == BlockMark.MISSED && next.mark().hasVote() && leftOut.size() < MOST_PROPOSERS) {
            leftOut.merge(next.proposer(), 1, Integer::sum);
        }
    }

    /** Whether a tenth of the validators, and at least two, were absent beyond the usual ones. */
    boolean manyMissed(ReadBlock block) {
        return isExact() && block.othersAbsent() - usualAbsent >= Math.max(2, block.validators() / 10);
    }

    /** For a vote that was signed in time. The next block's proposer has chosen the votes. */
    MissFinding whyNotIncluded(ReadBlock block, Optional<ReadBlock> next) {
        Optional<String> proposer = next.map(ReadBlock::proposer).filter(address -> !address.isEmpty());
        MissReason reason = MissReason.SIGNED_IN_TIME;
        if (block.othersAbsent() - usualAbsent >= Math.max(2, block.validators() / 20)) {
            reason = MissReason.OTHERS_MISSED;
        } else if (proposer.map(leftOut::get).orElse(0) >= 2
                && leftOut.size() <= Math.max(1, block.validators() / 10)) {
            reason = MissReason.LEFT_OUT;
        }
        return MissFinding.of(reason)
                .in(proposer.map(address -> "next proposer " + address).orElse(null));
    }

    /** Faults only make things later, so a low value is the usual one. */
    private static OptionalLong quartile(LongStream values) {
        long[] sorted = values.sorted().toArray();
        return sorted.length == 0 ? OptionalLong.empty() : OptionalLong.of(sorted[sorted.length / 4]);
    }

    long blockMs() {
        return blockMs;
    }

    /** When the request for this block's precommit should have arrived. */
    long dueMs(ReadBlock block) {
        return block.timeMs() + byRequests.orElse(byReading - blockMs);
    }

    /** False while {@link #dueMs} means nothing. */
    boolean isKnown() {
        return isExact() || steady;
    }

    /** False while {@link #dueMs} may be wrong by some seconds, which cannot tell a late request from one in time. */
    boolean isExact() {
        return byRequests.isPresent();
    }

    /** Whether votes have waited about as long without any miss. Every other explanation then goes first. */
    boolean isOrdinary(long waitedMs) {
        return waitedMs < blockMs / 2 && 2 * waitedMs <= 3 * includedWaitMs.orElse(0);
    }

    /** Whether the included votes are known to have waited far less. */
    boolean isUnusual(long waitedMs) {
        return includedWaitMs.isPresent() && waitedMs >= 2 * (includedWaitMs.getAsLong() + NOISE_MS);
    }

    /**
     * The sum of the waits at one height that explains a miss. RPC does not show how long proposers wait for late votes. So this is
     * a quarter of the block time, or less if the included votes have waited far less or none was included.
     */
    long allowedWaitMs() {
        long aboveIncludedMs = 2 * includedWaitMs.orElse(blockMs) + Math.max(NOISE_MS, blockMs / 10);
        return Math.min(blockMs / 4, isExact() ? aboveIncludedMs : DEFAULT_WAIT_MS);
    }
}
