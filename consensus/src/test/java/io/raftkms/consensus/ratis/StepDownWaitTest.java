package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a real Ratis server, because the class relies on the order in which Ratis reads a setting. */
@NullMarked
class StepDownWaitTest {
    private final List<TimeDuration> reads = new CopyOnWriteArrayList<>();

    private final RaftProperties properties = new RaftProperties() {
        @Override
        public TimeDuration getTimeDuration(String name, TimeDuration fallback, TimeUnit unit) {
            TimeDuration value = super.getTimeDuration(name, fallback, unit);
            if (name.equals(LeaderElection.LEADER_STEP_DOWN_WAIT_TIME_KEY)) {
                reads.add(value);
            }
            return value;
        }
    };

    @Test
    void serverReadsTheLongestPauseAndTheGroupReadsTheWait(@TempDir Path directory) throws Exception {
        LeaderElection.setLeaderStepDownWaitTime(properties, TimeDuration.ONE_MINUTE);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        RaftGroup group = RaftGroup.valueOf(GroupLayout.groupId("wait"));

        try (RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf("a"))
                .setGroup(group)
                .setProperties(properties)
                .setStateMachineRegistry(
                        StepDownWait.registry(properties, Duration.ofSeconds(1), new BaseStateMachine()))
                .build()) {
            server.start();

            RaftServer.Division division = server.getDivision(group.getGroupId());
            Method wait = division.getClass().getDeclaredMethod("getLeaderStepDownWaitTime");
            wait.setAccessible(true);
            assertThat(wait.invoke(division)).isEqualTo(TimeDuration.ONE_SECOND);
            assertThat(reads).containsExactly(TimeDuration.ONE_MINUTE, TimeDuration.ONE_SECOND);
        }
    }
}
