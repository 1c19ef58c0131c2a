package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Limits the number of different vote extensions per precommit for which this member provides a signature share. A
 * repeated extension counts only once. A limit of one would be too low, because each node of a validator, and each
 * restart of a node, can produce a different extension. The limit cannot be absolute either, because a halted chain may
 * need the vote of a node that has restarted many times.
 */
final class ExtensionLimit {
    static final int MOST = 32;
    /** Once {@link #MOST} is reached, one more extension is allowed per interval. */
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final class OfPrecommit {
        final Set<ByteString> hashes = new LinkedHashSet<>();
        long lastMillis;
    }

    private final Clock clock;
    private final Map<KeyId, NavigableMap<HeightRoundStep, OfPrecommit>> keys = new HashMap<>();

    ExtensionLimit(Clock clock) {
        this.clock = clock;
    }

    /**
     * Returns whether a signature share may be provided for the extension with this hash, and counts the extension if
     * so.
     */
    synchronized boolean allows(KeyId key, HeightRoundStep precommit, ByteString sha256) {
        NavigableMap<HeightRoundStep, OfPrecommit> recent = keys.computeIfAbsent(key, _ -> new TreeMap<>());
        if (!recent.containsKey(precommit) && recent.size() == GivenShares.CAPACITY) {
            recent.pollFirstEntry();
        }
        OfPrecommit given = recent.computeIfAbsent(precommit, _ -> new OfPrecommit());
        if (given.hashes.contains(sha256)) {
            return true;
        }
        if (given.hashes.size() == MOST) {
            if (Math.abs(clock.millis() - given.lastMillis) < INTERVAL.toMillis()) {
                return false;
            }
            given.hashes.remove(given.hashes.iterator().next());
        }
        given.hashes.add(sha256);
        given.lastMillis = clock.millis();
        return true;
    }
}
