package io.raftkms.signer.admin.api;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What one chain lost to one fault. Unlike in a {@link Miss}, there may be votes between the heights. Members exchange the JSON
 * form: fields may be added, but never changed or removed.
 *
 * @param startMs by the chain's clock, as is {@code endMs}
 * @param blockMs the time between blocks, which is also how exact the other times are
 * @param scattered whether the losses were separate, and were added up only to save memory
 */
@NullMarked
public record MissRun(
        long from,
        long to,
        long startMs,
        long endMs,
        long blockMs,
        long blocks,
        long proposals,
        long notSeen,
        String cause,
        List<String> reasons,
        @Nullable String code,
        @Nullable String part,
        boolean scattered) {
    /** Covers the differences between the chains' clocks, and a node's pause before it connects again. */
    public static final long NEAR_MS = 10_000;

    /** A slow part costs a block only now and then. */
    public static final long SLOW_NEAR_MS = 60_000;

    private static final String REFUSED = MissReason.REFUSED.word();
    private static final Set<String> SHARED = Set.of(MissCause.CLUSTER.word(), MissCause.RELAY.word());
    private static final Set<String> SLOW = Set.of(
            MissReason.ASKED_LATE.word(),
            MissReason.NODE_OR_NETWORK.word(),
            MissReason.DELAYED.word(),
            MissReason.SLOW.word(),
            MissReason.SLOW_DISK.word(),
            MissReason.SLOW_KEY.word(),
            MissReason.SLOW_REPLICATION.word());

    public MissRun {
        Objects.requireNonNull(cause);
        reasons = List.copyOf(reasons);
    }

    public static MissRun of(Miss miss, long startMs, long endMs, long blockMs) {
        long count = miss.to() - miss.from() + 1;
        return new MissRun(
                miss.from(),
                miss.to(),
                startMs,
                endMs,
                blockMs,
                miss.kind().equals(Miss.BLOCK) ? count : 0,
                miss.kind().equals(Miss.PROPOSAL) ? count : 0,
                miss.kind().equals(Miss.NOT_SEEN) ? count : 0,
                // A bad week has a hundred thousand runs, and only a few different words.
                miss.cause().intern(),
                miss.reasons().stream().map(String::intern).toList(),
                miss.code(),
                miss.part(),
                false);
    }

    public long size() {
        return blocks + proposals + notSeen;
    }

    /** Whether a healthy validator has such losses too: one or two blocks, or a few with votes between them. */
    public boolean slight() {
        return size() <= 2 || (size() < 10 && size() <= to - from);
    }

    /** Whether the losses are the ordinary cost of a takeover, and so no fault. */
    public boolean ofTakeover() {
        return cause.equals(MissCause.TAKEOVER.word());
    }

    /** Whether the cause is a part that serves several chains. A refusal is about one chain's key. */
    public boolean shared() {
        return SHARED.contains(cause) && !reasons.contains(REFUSED);
    }

    /** Whether one fault can explain both runs, whatever their times. */
    public boolean resembles(MissRun other) {
        if (!cause.equals(other.cause) || (notSeen > 0) != (other.notSeen > 0)) {
            return false;
        }
        if (reasons.contains(REFUSED) || other.reasons.contains(REFUSED)) {
            return Objects.equals(code, other.code);
        }
        return !shared() || part == null || other.part == null || part.equals(other.part);
    }

    /** The longest pause between two runs of one fault. */
    public long nearMs(MissRun other) {
        return (slow() && other.slow() ? SLOW_NEAR_MS : NEAR_MS) + Math.max(blockMs, other.blockMs);
    }

    /** A node also asks late after each restart. */
    private boolean slow() {
        return !Collections.disjoint(SLOW, reasons) && !reasons.contains(MissReason.NODE_DOWN.word());
    }

    /** For two runs of one chain. */
    public boolean continues(MissRun before) {
        return !scattered
                && !before.scattered
                && resembles(before)
                && (from == before.to + 1 || startMs - before.endMs <= nearMs(before));
    }

    /** The sum of two runs with one cause. */
    public MissRun plus(MissRun other) {
        return sum(other, false);
    }

    /** The sum of two runs with one cause that are separate faults. */
    public MissRun scatteredWith(MissRun other) {
        return sum(other, true);
    }

    private MissRun sum(MissRun other, boolean separate) {
        return new MissRun(
                Math.min(from, other.from),
                Math.max(to, other.to),
                Math.min(startMs, other.startMs),
                Math.max(endMs, other.endMs),
                Math.max(blockMs, other.blockMs),
                blocks + other.blocks,
                proposals + other.proposals,
                notSeen + other.notSeen,
                cause,
                reasons.containsAll(other.reasons)
                        ? reasons
                        : Stream.concat(reasons.stream(), other.reasons.stream())
                                .distinct()
                                .toList(),
                common(code, other.code, separate),
                common(part, other.part, separate),
                separate);
    }

    private static @Nullable String common(@Nullable String one, @Nullable String other, boolean separate) {
        if (separate) {
            return Objects.equals(one, other) ? one : null;
        }
        return one == null ? other : one;
    }
}
