package io.raftkms.consensus.ratis;

import java.time.Duration;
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

    /** The upper bound that is in effect. */
    public static Duration get(DivisionProperties properties) {
        return Duration.ofMillis(properties.maxRpcTimeoutMs());
    }

    /** Sets the upper bound. It applies from the next wait. */
    public static void set(DivisionProperties properties, Duration max) {
        try {
            FinalField.set(properties, FIELD, TimeDuration.valueOf(max.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("cannot change the election timeout; it stays at {}", properties.maxRpcTimeout(), e);
        }
    }
}
