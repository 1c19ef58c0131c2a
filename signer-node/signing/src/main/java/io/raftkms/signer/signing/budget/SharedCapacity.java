package io.raftkms.signer.signing.budget;

import java.util.HashMap;
import java.util.Map;

/**
 * A capacity that all chains use, such as the bytes of a queue. A chain may hold only as much as it leaves free. So one
 * chain gets at most half, two chains get a third each, and a chain that holds little always finds room. The rule needs
 * no list of chains (Choudhury and Hahne, "Dynamic Queue Length Thresholds", 1998). Thread-safe.
 */
public final class SharedCapacity {
    private final Map<String, Long> held = new HashMap<>();
    private long free;

    public SharedCapacity(long capacity) {
        free = capacity;
    }

    /** Returns whether the chain got the amount. If so, the caller must {@link #release} it. */
    public synchronized boolean take(String chainId, long amount) {
        if (held.getOrDefault(chainId, 0L) + amount > free - amount) {
            return false;
        }
        held.merge(chainId, amount, Long::sum);
        free -= amount;
        return true;
    }

    public synchronized void release(String chainId, long amount) {
        held.computeIfPresent(chainId, (_, before) -> before == amount ? null : before - amount);
        free += amount;
    }
}
