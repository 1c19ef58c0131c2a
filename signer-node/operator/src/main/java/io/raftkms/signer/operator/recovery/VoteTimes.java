package io.raftkms.signer.operator.recovery;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * When a validator voted at which height, on each chain. That gives the time from block to block, and so the height at
 * which a chain probably is by now. Mutable; not thread-safe.
 */
final class VoteTimes {
    /** Enough for some hours of a fast chain; a snapshot has about ten heights. */
    private static final int MOST_HEIGHTS = 20_000;
    /** No chain makes blocks faster for long; a validator that catches up votes faster. */
    private static final Duration FASTEST = Duration.ofMillis(250);
    /** For a chain of which too few heights are known. */
    private static final Duration ASSUMED = Duration.ofSeconds(1);

    private static final int FEW = 3;
    /** Before the first chain: a vote without a time. */
    private static final Instant FIRST = Instant.parse("2016-01-01T00:00:00Z");

    private final Map<String, NavigableMap<Long, Instant>> chains = new TreeMap<>();

    /**
     * Where a chain probably is.
     *
     * @param height rather too high than too low
     * @param last height of the newest vote
     * @param at time of the newest vote
     * @param block time from block to block
     */
    record Estimate(long height, long last, Instant at, Duration block) {
        /** As {@code the newest vote is from 2026-01-05T10:00:00Z at height 90, and blocks take 5.8 s}. */
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "the newest vote in the sources is from %s at height %d, and a block takes %.1f s",
                    at.truncatedTo(ChronoUnit.SECONDS),
                    last,
                    block.toMillis() / 1000.0);
        }
    }

    /** Notes a vote; ignores everything else. */
    void add(ByteString signBytes) {
        Optional<CanonicalMessage> message = CanonicalMessage.parse(signBytes);
        if (message.isPresent()
                && message.get() instanceof CanonicalVote vote
                && vote.timestamp().isAfter(FIRST)) {
            add(vote.chainId(), vote.height(), vote.timestamp());
        }
    }

    private void add(String chainId, long height, Instant at) {
        NavigableMap<Long, Instant> heights = chains.computeIfAbsent(chainId, _ -> new TreeMap<>());
        heights.merge(height, at, (one, other) -> one.isBefore(other) ? one : other);
        if (heights.size() > MOST_HEIGHTS) {
            heights.pollFirstEntry();
        }
    }

    /** The votes of all sources together. */
    static VoteTimes of(List<RecoverySource> sources) {
        VoteTimes all = new VoteTimes();
        sources.forEach(source -> source.votes()
                .chains
                .forEach((chain, heights) -> heights.forEach((height, at) -> all.add(chain, height, at))));
        return all;
    }

    /** Estimates the height of a chain; empty if no vote on it is known. */
    Optional<Estimate> estimate(String chainId, Instant now) {
        NavigableMap<Long, Instant> heights = chains.get(chainId);
        if (heights == null) {
            return Optional.empty();
        }
        long last = heights.lastKey();
        Instant at = heights.lastEntry().getValue();
        Duration block = blockTime(heights);
        long since = Math.max(0, Duration.between(at, now).toMillis());
        // A tenth more, because chains become faster.
        long blocks = -Math.floorDiv(-since * 11, block.toMillis() * 10);
        return Optional.of(new Estimate(last + blocks, last, at, block));
    }

    /** The median, so that neither a halt of the chain nor missed heights count. */
    private static Duration blockTime(NavigableMap<Long, Instant> heights) {
        List<Duration> each = new ArrayList<>();
        Map.Entry<Long, Instant> before = null;
        for (Map.Entry<Long, Instant> one : heights.entrySet()) {
            if (before != null) {
                each.add(Duration.between(before.getValue(), one.getValue()).dividedBy(one.getKey() - before.getKey()));
            }
            before = one;
        }
        if (each.size() < FEW) {
            return ASSUMED;
        }
        each.sort(null);
        Duration median = each.get(each.size() / 2);
        return median.compareTo(FASTEST) < 0 ? FASTEST : median;
    }
}
