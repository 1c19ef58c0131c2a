package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The heights that one chain's takeovers cost. A takeover begins when a key that has signed nothing here is active with an
 * unconfirmed mark. It ends with the height of the key's first signature. A takeover that is still unfinished after
 * {@link #LIMIT} is stuck, and explains no further miss. Every member follows this, so a new leader knows it too. Safe for
 * several threads.
 */
@NullMarked
final class Takeovers {
    /** Enough to restart a node. RaftkmsNotSigning fires a minute later. */
    static final Duration LIMIT = Duration.ofMinutes(2);

    /** A mark that was read from the chain can be a few blocks above the old signer's last vote. */
    private static final int BELOW_MARK = 10;

    private static final long OPEN = Long.MAX_VALUE;

    private record Takeover(long from, long to, long beganNanos) {}

    private final LongSupplier nanoTime;
    private final Map<KeyId, Takeover> byKey = new HashMap<>();

    Takeovers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** @param keys this chain's keys in the ledger, also the sealed ones */
    synchronized void follow(List<KeyState> keys) {
        long now = nanoTime.getAsLong();
        for (KeyState key : keys) {
            Takeover known = byKey.get(key.key());
            if (key.sealed()) {
                byKey.remove(key.key());
            } else if (key.pausedForRecovery()
                    || key.pausedForSecondSigner()
                    || key.lowering().isPresent()) {
                byKey.put(key.key(), new Takeover(0, 0, now));
            } else if (known == null && begins(key)) {
                byKey.put(key.key(), new Takeover(key.mark().height() - BELOW_MARK, OPEN, now));
            } else if (known != null && known.to() == OPEN) {
                boolean stuck = now - known.beganNanos() > LIMIT.toNanos();
                long to = stuck
                        ? 0
                        : WatchedKey.signedHere(key)
                                .map(HeightRoundStep::height)
                                .findFirst()
                                .orElse(OPEN);
                byKey.put(key.key(), new Takeover(known.from(), to, known.beganNanos()));
            }
        }
    }

    /** A state file brings at most one reservation, and a key that has signed here keeps many. */
    private static boolean begins(KeyState key) {
        return key.enrolment() instanceof Enrolment.Floor
                && key.doubt().isPresent()
                && !key.paused()
                && key.reservations().size() <= 1
                && WatchedKey.signedHeightOf(key) == 0;
    }

    /** @param absent the key whose vote is missing; if there is none, any key counts */
    synchronized boolean covers(Optional<KeyId> absent, long height) {
        return byKey.entrySet().stream()
                .filter(one -> absent.map(one.getKey()::equals).orElse(true))
                .anyMatch(one -> one.getValue().from() <= height
                        && height <= one.getValue().to());
    }
}
