package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.protocol.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The blocks of one life of a chain. A run of blocks without our validator can be added without storing each. */
final class BlockStore {
    /** The number of blocks that pruning leaves. */
    static final int KEPT = 5;

    /**
     * A block and its commit.
     *
     * @param time in the header: when the block before it was decided
     * @param decided the time of the other validators' precommits
     * @param ourKey empty if our validator was not in the set
     */
    record Committed(
            long height,
            int round,
            Block id,
            Instant time,
            Instant decided,
            Optional<String> ourKey,
            Optional<SignedMessage> ourPrecommit) {
        Committed with(SignedMessage precommit) {
            return new Committed(height, round, id, time, decided, ourKey, Optional.of(precommit));
        }

        Position precommitPosition() {
            return new Position(height, round, Position.PRECOMMIT);
        }
    }

    private final NavigableMap<Long, Committed> stored = new TreeMap<>();
    private final Duration blockTime;
    private long earliest;
    private long newest;
    private long lastVoted;

    BlockStore(Duration blockTime) {
        this.blockTime = blockTime;
    }

    BlockStore copy() {
        BlockStore copy = new BlockStore(blockTime);
        copy.stored.putAll(stored);
        copy.earliest = earliest;
        copy.newest = newest;
        copy.lastVoted = lastVoted;
        return copy;
    }

    /** A block id that differs for each number. */
    static Block blockId(long number) {
        return new Block(hash("block " + number), 1, hash("parts " + number));
    }

    static String hash(String text) {
        return Sha256.hex(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Adds the next block, or replaces the newest. */
    void put(Committed block) {
        stored.put(block.height(), block);
        newest = block.height();
        if (earliest == 0) {
            earliest = newest;
        }
        if (block.ourPrecommit().isPresent()) {
            lastVoted = newest;
        }
    }

    /** Adds blocks without our validator, one for each block time from {@code time} on. */
    void skip(long first, long count, Instant time) {
        put(withoutUs(first, time));
        newest = first + count - 1;
    }

    Optional<Committed> at(long height) {
        if (newest == 0 || height < earliest || height > newest) {
            return Optional.empty();
        }
        Committed below = stored.floorEntry(height).getValue();
        return Optional.of(
                below.height() == height
                        ? below
                        : withoutUs(height, below.time().plus(blockTime.multipliedBy(height - below.height()))));
    }

    private Committed withoutUs(long height, Instant time) {
        return new Committed(
                height, 0, blockId(height), time, time.plus(blockTime), Optional.empty(), Optional.empty());
    }

    /** Keeps the blocks up to this one, which must be stored. */
    void discardAbove(long height) {
        stored.tailMap(height, false).clear();
        newest = height;
        lastVoted = stored.values().stream()
                .filter(block -> block.ourPrecommit().isPresent())
                .mapToLong(Committed::height)
                .max()
                .orElse(0);
    }

    void prune() {
        if (newest > 0) {
            earliest = Math.max(earliest, newest - KEPT + 1);
            stored.headMap(stored.floorKey(earliest)).clear();
        }
    }

    long earliest() {
        return earliest;
    }

    long newest() {
        return newest;
    }

    long lastVoted() {
        return lastVoted;
    }
}
