package io.raftkms.consensus.ratis;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Separates two durations that Ratis 3.3 reads from one setting: the pause of the process after which a leader steps down,
 * and the time for which a leader that has lost its majority does not stand again. The first must be long, and the second
 * short. {@link RatisProperties} sets the first, and this class the second.
 */
@NullMarked
public final class StepDownWait {
    private static final Logger LOG = LoggerFactory.getLogger(StepDownWait.class);

    private StepDownWait() {}

    /** Sets the wait. If Ratis or Java does not allow that, the longer duration applies. */
    public static void set(RaftServer.Division division, Duration wait) {
        try {
            Field field = division.getClass().getDeclaredField("leaderStepDownWaitTime");
            field.setAccessible(true);
            field.set(division, TimeDuration.valueOf(wait.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("cannot shorten the wait of a leader that has lost its majority", e);
        }
    }
}
