package io.raftkms.consensus.ratis;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;

/**
 * Separates two durations that Ratis 3.3 reads from one setting: the pause of the process after which a leader steps down,
 * and the time for which a leader that has lost its majority does not stand again. The first must be long, and the second
 * short. {@link RatisProperties} sets the first, and this class the second.
 *
 * <p>Ratis reads the first duration when it creates the server. It then asks for the state machine, and reads the second
 * duration when it creates the group. This class changes the setting in between.
 */
@NullMarked
public final class StepDownWait {
    private StepDownWait() {}

    /**
     * Returns a registry that sets the wait when Ratis asks it for the state machine.
     *
     * @param properties the same object with which the server is built
     */
    public static StateMachine.Registry registry(RaftProperties properties, Duration wait, StateMachine stateMachine) {
        return _ -> {
            RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                    properties, TimeDuration.valueOf(wait.toMillis(), TimeUnit.MILLISECONDS));
            return stateMachine;
        };
    }
}
