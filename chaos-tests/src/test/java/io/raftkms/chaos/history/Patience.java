package io.raftkms.chaos.history;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Waits whose end is a result, not an error. The limits leave room for a machine that is several times too slow. */
final class Patience {
    /** For something that the operator only hopes for. */
    static final Duration SHORT = Duration.ofSeconds(4);
    /** For something that must happen. */
    static final Duration LONG = Duration.ofSeconds(45);

    private Patience() {}

    static boolean within(Duration limit, Callable<Boolean> condition) {
        try {
            Awaitility.await()
                    .atMost(limit)
                    .dontCatchUncaughtExceptions()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval((count, last) -> Duration.ofMillis(Math.min(400, 30L * count)))
                    .until(condition);
            return true;
        } catch (ConditionTimeoutException over) {
            return false;
        }
    }
}
