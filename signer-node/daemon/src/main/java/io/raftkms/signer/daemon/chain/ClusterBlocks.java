package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.LiveReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Joins the blocks that the members have read into one strip for each chain. Only members that have led have strips, and
 * they tell them only when somebody looks at the web UI or {@code top}.
 *
 * <p>The last answer of each member is kept, so that the strips stay on the screen when the leader fails. If no more
 * commits are read while the cluster goes on signing, a strip moves on with blocks that were not seen. The strip of a
 * halted chain does not advance.
 */
@NullMarked
public final class ClusterBlocks {
    /** Until then, the blocks above a strip are merely about to be read. */
    static final Duration OVERDUE = Duration.ofSeconds(5);

    /** While a height is signed, the commit of the block below it may still grow, and is not read. */
    private static final int UNFINISHED_HEIGHTS = 2;

    private final ClusterMember member;
    private final LongSupplier nanoTime;
    private final Map<String, Told> byMember = new HashMap<>();

    private record Told(List<BlockStrip> strips, long atNanos) {}

    public ClusterBlocks(ClusterMember member, LongSupplier nanoTime) {
        this.member = member;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the strips of the chains that have a key here, in the order of their ids.
     *
     * @param members all of them, also the silent ones
     */
    public synchronized List<BlockStrip> join(List<LiveReport.Member> members) {
        long now = nanoTime.getAsLong();
        byMember.keySet()
                .retainAll(members.stream().map(LiveReport.Member::name).toList());
        members.stream()
                .filter(LiveReport.Member::isComplete)
                .forEach(one -> byMember.put(one.name(), new Told(one.blocks(), now)));
        Map<String, List<BlockStrip>> byChain = new TreeMap<>();
        for (Told told : byMember.values()) {
            long since = TimeUnit.NANOSECONDS.toMillis(now - told.atNanos());
            for (BlockStrip strip : told.strips()) {
                byChain.computeIfAbsent(strip.chainId(), _ -> new ArrayList<>())
                        .add(new BlockStrip(
                                strip.chainId(), strip.height(), strip.marks(), strip.ageMs() + since, strip.causes()));
            }
        }
        Map<String, Long> signed = signedHeights();
        return byChain.entrySet().stream()
                .filter(chain -> signed.containsKey(chain.getKey()))
                .map(chain -> join(chain.getValue(), signed.getOrDefault(chain.getKey(), 0L)))
                .toList();
    }

    private Map<String, Long> signedHeights() {
        Map<String, Long> heights = new HashMap<>();
        member.ledger().keys().stream()
                .filter(key -> !key.sealed())
                .forEach(key -> heights.merge(key.key().chainId(), WatchedKey.signedHeightOf(key), Math::max));
        return heights;
    }

    /** The strip that was read last decides where the chain is, and the others fill its gaps. */
    private static BlockStrip join(List<BlockStrip> strips, long signedHeight) {
        List<BlockStrip> newestFirst = strips.stream()
                .sorted(Comparator.comparingLong(BlockStrip::ageMs))
                .toList();
        BlockStrip newest = newestFirst.getFirst();
        long height = newest.ageMs() > OVERDUE.toMillis()
                ? Math.max(newest.height(), signedHeight - UNFINISHED_HEIGHTS)
                : newest.height();
        Map<Long, String> causes = new HashMap<>();
        newestFirst.forEach(strip -> strip.causes().forEach(causes::putIfAbsent));
        return BlockStrip.of(
                        newest.chainId(),
                        height,
                        block -> newestFirst.stream()
                                .map(strip -> strip.at(block))
                                .filter(mark -> mark != BlockMark.NOT_SEEN)
                                .findFirst()
                                .orElse(BlockMark.NOT_SEEN),
                        newest.ageMs())
                .with(causes);
    }
}
