package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberSettings.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a running Ratis server, whose own timer waits for a minute. */
@NullMarked
class LeaderDisconnectTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void standsWithAPreVoteOnlyIfBothDirectionsHaveClosed(boolean connected, @TempDir Path directory) throws Exception {
        ScheduledExecutorService timer = DaemonThreads.timer("election");
        try (LoneFollower member = new LoneFollower(directory)) {
            LeaderDisconnect disconnect = new LeaderDisconnect(Timeouts.LAN.budget(), voter -> false, timer);
            disconnect.raftStarted(member.division(), leader -> connected);
            AppendEntriesRequestProto heartbeat = LoneFollower.sent("b", 3, -1);
            ServerCall.Listener<AppendEntriesRequestProto> call = disconnect.interceptCall(
                    new RecordedCall<>(RaftServerProtocolServiceGrpc.getAppendEntriesMethod()),
                    new Metadata(),
                    (started, headers) -> new ServerCall.Listener<AppendEntriesRequestProto>() {});
            call.onMessage(heartbeat);
            member.deliver(heartbeat);
            DivisionInfo info = member.division().getInfo();
            assertThat(info.getLeaderId()).hasToString("b");

            call.onCancel();

            timer.shutdown();
            assertThat(timer.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
            if (connected) {
                assertThat(info.isFollower()).isTrue();
                assertThat(info.getLeaderId()).hasToString("b");
            } else {
                await().atMost(Duration.ofSeconds(30)).until(() -> info.getLeaderId() == null);
            }
            assertThat(info.getCurrentTerm()).isEqualTo(3);
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void staysAFollowerAfterARecentMessageOrInANewTerm(@TempDir Path directory) throws Exception {
        try (LoneFollower member = new LoneFollower(directory)) {
            member.deliver(LoneFollower.sent("b", 3, -1));

            assertThat(LeaderDisconnect.standIfSilent(member.division(), 3, Duration.ofMinutes(1)))
                    .isFalse();
            assertThat(LeaderDisconnect.standIfSilent(member.division(), 2, Duration.ZERO))
                    .isFalse();
            assertThat(member.division().getInfo().getLeaderId()).hasToString("b");
        }
    }
}
