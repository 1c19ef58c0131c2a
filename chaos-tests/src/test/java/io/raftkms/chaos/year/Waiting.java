package io.raftkms.chaos.year;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import tools.jackson.core.JacksonException;

/** Waits for conditions, with one time limit that only a failure reaches. */
final class Waiting {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private Waiting() {}

    /** Reads a value until it is as wanted, and returns it. A process that does not answer yet is asked again. */
    static <T> T until(String what, Callable<T> read, Predicate<? super T> wanted) {
        return Awaitility.await(what)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsMatching(e -> e instanceof IOException || e instanceof JacksonException)
                .until(read, wanted::test);
    }

    static void until(String what, Callable<Boolean> condition) {
        until(what, condition, Boolean::booleanValue);
    }
}
