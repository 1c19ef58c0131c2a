package io.raftkms.signer.signing.leader;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.NullMarked;

/// Decides when a relay may copy a late request to another member. That member passes the copy on to the same leader,
/// so copies make a busy leader slower still. As with gRPC's hedged calls (gRFC A6), successes pay for them.
/// Thread-safe.
///
/// The first row that applies decides:
///
/// | situation                            | result                                                      |
/// |--------------------------------------|-------------------------------------------------------------|
/// | the members that have the request    | the copy is free, because they may be dead or frozen        |
/// |   have fallen silent, for all chains |                                                             |
/// | the budget has a copy left           | the copy is charged. It may find a faster way to the leader |
/// | otherwise                            | the request waits                                           |
@NullMarked
final class CopyBudget {
    static final int SIGNATURES_PER_COPY = 20;
    static final int MOST_COPIES = 5;

    /** The shortest election timeout of any profile. No other leader can answer a copy before that. */
    static final Duration LEAST_SILENCE = Duration.ofMillis(150);

    private static final int FULL = MOST_COPIES * SIGNATURES_PER_COPY;

    /** The keys are weak, because members get replaced. */
    private final Map<RelayTarget, Long> signedNanos = new WeakHashMap<>();

    private int credit = FULL;

    synchronized void signed(RelayTarget member, long nowNanos) {
        signedNanos.put(member, nowNanos);
        credit = Math.min(FULL, credit + 1);
    }

    /**
     * Returns zero if a copy may be sent now, or else the time after which to try again.
     *
     * @param asked the members that have the request
     * @param patience the time after which an answer is late; a shorter pause is not silence
     */
    synchronized Duration take(Collection<RelayTarget> asked, Duration patience, long nowNanos) {
        long silence = Math.max(LEAST_SILENCE.toNanos(), patience.toNanos());
        long untilSilent = 0;
        for (RelayTarget member : asked) {
            Long signed = signedNanos.get(member);
            if (signed != null) {
                untilSilent = Math.max(untilSilent, silence - (nowNanos - signed));
            }
        }
        if (untilSilent > 0 && credit >= SIGNATURES_PER_COPY) {
            credit -= SIGNATURES_PER_COPY;
            return Duration.ZERO;
        }
        return Duration.ofNanos(untilSilent);
    }
}
