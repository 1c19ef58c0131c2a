package io.raftkms.signer.daemon.missed;

import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.daemon.chain.ReadBlock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The usual timing of one chain, learned from blocks that have the validator's vote. It tells when a signature was due, and how
 * long a request was on its way.
 *
 * <p>The clocks of the chain, the node and this member may show any time. Only intervals are compared: if the chain made a block
 * 7 s after one for which the node asked in time, then the request was due 7 s after that earlier request.
 */
@NullMarked
final class ChainPace {
    static final int SAMPLES = 20;

    private static final long STEADY_MS = 4_000;
    private static final long SHORTEST_BLOCK_MS = 200;

    private final Map<String, Long> usualTransit = new HashMap<>();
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

        Map<Long, List<Asked>> precommits = requests.stream()
                .filter(one -> one.step() == Step.PRECOMMIT)
                .collect(Collectors.groupingBy(Asked::height));
        Function<ReadBlock, Stream<Asked>> included =
                block -> precommits.getOrDefault(block.height(), List.of()).stream()
                        .filter(one -> block.mark().hasVote() && one.round() == block.round());
        // The last votes before an outage are often late already, so one or two of them prove nothing.
        long[] offsets = all.stream()
                .flatMapToLong(
                        block -> included.apply(block).limit(1).mapToLong(one -> one.arrivedMs() - block.timeMs()))
                .toArray();
        if (offsets.length < ChainRecorder.VOTES_AFTER) {
            return;
        }
        byRequests = quartile(LongStream.of(offsets));

        // If the node's clock has jumped in between, the longer transit keeps the jump from looking like a delay.
        Map<String, Long> transit = shortestTransit(earlier.stream().flatMap(included));
        shortestTransit(later.stream().flatMap(included)).forEach((link, ms) -> transit.merge(link, ms, Math::max));
        usualTransit.clear();
        usualTransit.putAll(shortestTransit(requests.stream()));
        usualTransit.putAll(transit);
    }

    private static Map<String, Long> shortestTransit(Stream<Asked> requests) {
        return requests.filter(one -> one.stampMs() > 0)
                .collect(
                        Collectors.toMap(Asked::link, one -> one.arrivedMs() - one.stampMs(), Math::min, HashMap::new));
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

    /** How much longer than usual the request took from the node to the member; 0 if that is unknown. */
    long delayMs(Asked request) {
        Long usual = usualTransit.get(request.link());
        return usual == null || request.stampMs() == 0
                ? 0
                : Math.max(0, request.arrivedMs() - request.stampMs() - usual);
    }
}
