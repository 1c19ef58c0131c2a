package io.raftkms.signer.daemon.missed;

import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** A time on the leader's monotonic clock. */
@NullMarked
record Window(long fromMs, long toMs) {
    private static final int SAMPLES = 9;

    /** Whether something held for at least a third of the time. */
    boolean shows(LongPredicate holdsAt) {
        return LongStream.range(0, SAMPLES)
                        .map(i -> fromMs + length() * i / SAMPLES)
                        .filter(holdsAt)
                        .count()
                >= SAMPLES / 3;
    }

    long length() {
        return toMs - fromMs;
    }

    long middle() {
        return fromMs + length() / 2;
    }
}
