package io.raftkms.signer.daemon.chain;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Tells from the leader's commit times whether votes wait for each other. Thread-safe, and without a lock. */
@NullMarked
public final class VoteLoad {
    /** A vote has waited if it took so much longer than the fastest recent ones of its chain. The majority may be far away. */
    private static final long WAIT_MS = 50;

    private final AtomicLong committed = new AtomicLong();
    private final AtomicLong waited = new AtomicLong();
    private final Map<String, AtomicLong> fastestMs = new ConcurrentHashMap<>();

    public void committed(String chainId, long nanos) {
        long tookMs = TimeUnit.NANOSECONDS.toMillis(nanos);
        long fastest = fastestMs
                .computeIfAbsent(chainId, id -> new AtomicLong())
                .updateAndGet(before -> Math.min(before + 1, tookMs));
        committed.incrementAndGet();
        waited.addAndGet(tookMs - fastest > WAIT_MS ? 1 : 0);
    }

    /** Whether more than a quarter of the votes since the last call have waited. */
    public boolean votesWait() {
        return 4 * waited.getAndSet(0) > committed.getAndSet(0);
    }
}
