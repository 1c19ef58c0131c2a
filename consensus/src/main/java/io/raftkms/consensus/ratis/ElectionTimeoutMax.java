package io.raftkms.consensus.ratis;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the upper bound of the election timeout while Raft runs. The same value limits how long a candidate waits for
 * Raft votes, and how long a leader stays leader without answers from a majority. Ratis 3.3 has no method to change it,
 * but reads the field each time. If a newer Ratis or Java does not allow writing the field, elections use the
 * configured timeouts.
 */
public final class ElectionTimeoutMax {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeoutMax.class);
    private static final String FIELD = "rpcTimeoutMax";

    private ElectionTimeoutMax() {}

    /** Uses the longer timeout until the future completes, then restores the previous one. */
    public static void lengthen(DivisionProperties properties, Duration longer, CompletableFuture<Void> until) {
        TimeDuration configured = properties.maxRpcTimeout();
        set(properties, TimeDuration.valueOf(longer.toMillis(), TimeUnit.MILLISECONDS));
        until.thenRun(() -> set(properties, configured));
    }

    private static void set(DivisionProperties properties, TimeDuration max) {
        try {
            Field field = properties.getClass().getDeclaredField(FIELD);
            field.setAccessible(true);
            field.set(properties, max);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "cannot change the timeout of the first election from {}; the election may take "
                            + "longer",
                    properties.maxRpcTimeout(),
                    e);
        }
    }
}
