package io.raftkms.signer.daemon.chain;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Tells from the leader's commit times whether votes wait for each other. Thread-safe, and without a lock. */
@NullMarked
public final class VoteLoad {
    /** A vote has waited if it took so much longer than the fastest recent ones of its chain. The majority may be far away. */
    private static final long WAIT_MS = 50;

    /** Java compiles the leader's code in about this time, if it has the processors. */
    private static final Duration COLD = Duration.ofSeconds(8);

    private static final Duration CALM = Duration.ofSeconds(1);
    private static final int FEW_CHAINS = 8;

    private final LongSupplier nanoTime;
    private volatile long firstNanos;
    private volatile OptionalLong waitedNanos = OptionalLong.empty();
    private final AtomicLong committed = new AtomicLong();
    private final AtomicLong waited = new AtomicLong();
    private final Map<String, AtomicLong> fastestMs = new ConcurrentHashMap<>();

    public VoteLoad(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public void committed(String chainId, long nanos) {
        if (fastestMs.isEmpty()) {
            firstNanos = nanoTime.getAsLong();
        }
        long tookMs = TimeUnit.NANOSECONDS.toMillis(nanos);
        long fastest = fastestMs
                .computeIfAbsent(chainId, id -> new AtomicLong())
                .updateAndGet(before -> Math.min(before + 1, tookMs));
        committed.incrementAndGet();
        if (tookMs - fastest > WAIT_MS) {
            waited.incrementAndGet();
            waitedNanos = OptionalLong.of(nanoTime.getAsLong());
        }
    }

    /**
     * Whether the votes of many chains wait in the first seconds in which this process signs. Even a few reads would then load and
     * compile more code, so whatever can wait should read nothing.
     */
    public boolean isColdAndBusy() {
        long now = nanoTime.getAsLong();
        return fastestMs.size() > FEW_CHAINS
                && now - firstNanos < COLD.toNanos()
                && waitedNanos.stream().anyMatch(last -> now - last < CALM.toNanos());
    }

    /** Whether more than a quarter of the votes since the last call have waited. */
    public boolean votesWait() {
        return 4 * waited.getAndSet(0) > committed.getAndSet(0);
    }
}
