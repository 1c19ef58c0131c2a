package io.raftkms.signer.daemon.chain;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Tells from the leader's commit times whether votes wait for each other. Thread-safe. A vote takes no lock here. */
@NullMarked
public final class VoteLoad {
    /** A vote has waited if it took so much longer than the fastest recent ones of its chain. The majority may be far away. */
    private static final long WAIT_MS = 50;

    private static final Duration CALM = Duration.ofSeconds(2);
    static final int FEW_CHAINS = 8;

    private final LongSupplier nanoTime;
    private final BooleanSupplier hostIsSaturated;
    private volatile OptionalLong waitedNanos = OptionalLong.empty();
    private final AtomicLong committed = new AtomicLong();
    private final AtomicLong waited = new AtomicLong();
    private final Map<String, AtomicLong> fastestMs = new ConcurrentHashMap<>();

    public VoteLoad(LongSupplier nanoTime, BooleanSupplier hostIsSaturated) {
        this.hostIsSaturated = hostIsSaturated;
        this.nanoTime = nanoTime;
    }

    public void committed(String chainId, long nanos) {
        long tookMs = TimeUnit.NANOSECONDS.toMillis(nanos);
        long fastest = fastestMs
                .computeIfAbsent(chainId, _ -> new AtomicLong())
                .updateAndGet(before -> Math.min(before + 1, tookMs));
        committed.incrementAndGet();
        if (tookMs - fastest > WAIT_MS) {
            waited.incrementAndGet();
            waitedNanos = OptionalLong.of(nanoTime.getAsLong());
        }
    }

    /** Whether the votes of many chains lack processor time. If they wait for a disk or a network, fewer reads would not help. */
    public boolean isOverloaded() {
        long now = nanoTime.getAsLong();
        return hostIsSaturated.getAsBoolean()
                && fastestMs.size() > FEW_CHAINS
                && waitedNanos.stream().anyMatch(last -> now - last < CALM.toNanos());
    }

    /** Whether more than a quarter of the votes since the last call have waited. */
    public boolean votesWait() {
        return 4 * waited.getAndSet(0) > committed.getAndSet(0);
    }
}
