package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.peer.UnknownCallException;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.tls.MemberTls;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends heartbeats as versions 0.3.0 and 0.3.1 do: without a header. The version is what the sender's peer port says. */
@NullMarked
@Tag("slow")
class LeaderBelowFloorTest extends OwnCluster {
    private final List<ManagedChannel> channels = new ArrayList<>();
    private int receiver = 1;

    @BeforeEach
    void start() {
        cluster = RaftCluster.running(directory, 3);
    }

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void followsOnlyASenderThatIsKnownToReachTheFloor() throws Exception {
        says(CompletableFuture.failedFuture(new UnknownCallException()));
        ManagedChannel unanswered = connect();
        assertRefused(heartbeat(unanswered), "cannot ask for the leader's version");

        CompletableFuture<byte[]> late = new CompletableFuture<>();
        says(late);
        CompletableFuture<AppendEntriesReplyProto> waiting = heartbeat(unanswered);
        late.complete(facts("0.3.1-SNAPSHOT"));
        assertThat(waiting).succeedsWithin(RaftCluster.PATIENCE);

        String refusal = UpgradeFloor.refusal("member " + sender().name());
        says(CompletableFuture.completedFuture(facts("0.3.0")));
        ManagedChannel afterARollback = connect();
        assertRefused(heartbeat(afterARollback), refusal);
        assertThatThrownBy(() -> RaftServerProtocolServiceGrpc.newBlockingStub(afterARollback)
                        .requestVote(RequestVoteRequestProto.newBuilder()
                                .setServerRequest(envelope())
                                .build()))
                .hasMessageContaining(refusal);

        says(CompletableFuture.completedFuture("{}".getBytes(StandardCharsets.UTF_8)));
        assertRefused(heartbeat(connect()), refusal);
    }

    @Test
    void joinerFollowsASenderThatDoesNotAnswerItYet() throws Exception {
        MemberSettings.Member joiner = cluster.joiner("d", false);
        cluster.start(joiner.id());
        receiver = cluster.ids().indexOf(joiner.id());
        says(CompletableFuture.completedFuture(facts("0.3.0")));
        ManagedChannel channel = connect();

        assertThat(heartbeat(channel)).succeedsWithin(RaftCluster.PATIENCE);

        cluster.change(new GroupChange.Add(joiner, answer -> Optional.empty()));
        RaftCluster.patiently()
                .until(() -> cluster.member(joiner.id()).group().voters().contains(joiner.id())
                        && cluster.member(sender()).group().voters().contains(joiner.id()));
        assertRefused(heartbeat(channel), UpgradeFloor.refusal("member " + sender().name()));
    }

    private MemberId sender() {
        return cluster.ids().get(0);
    }

    private MemberId receiver() {
        return cluster.ids().get(receiver);
    }

    private void says(CompletableFuture<byte[]> facts) {
        Objects.requireNonNull(cluster.handlers.get(sender())).facts = facts;
    }

    private static byte[] facts(String version) {
        return ("{\"version\": \"" + version + "\"}").getBytes(StandardCharsets.UTF_8);
    }

    private ManagedChannel connect() throws Exception {
        MemberTls tls =
                MemberTls.load(cluster.settings(sender()), "127.0.0.1", Clock.systemUTC(), (fault, detail) -> {});
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", cluster.configured(receiver()).raftPort())
                .sslContext(tls.forChannelTo(receiver()))
                .build();
        channels.add(channel);
        return channel;
    }

    private RaftRpcRequestProto.Builder envelope() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(sender().toString()))
                .setReplyId(ByteString.copyFromUtf8(receiver().toString()))
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(GroupLayout.groupId(RaftCluster.CLUSTER_ID).toByteString()));
    }

    /** The heartbeat has term 0, so Ratis answers it and changes nothing. */
    private CompletableFuture<AppendEntriesReplyProto> heartbeat(ManagedChannel channel) {
        CompletableFuture<AppendEntriesReplyProto> answer = new CompletableFuture<>();
        RaftServerProtocolServiceGrpc.newStub(channel)
                .withWaitForReady()
                .appendEntries(new StreamObserver<>() {
                    @Override
                    public void onNext(AppendEntriesReplyProto reply) {
                        answer.complete(reply);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                })
                .onNext(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(envelope())
                        .build());
        return answer;
    }

    private static void assertRefused(CompletableFuture<AppendEntriesReplyProto> answer, String why) {
        assertThat(answer)
                .failsWithin(RaftCluster.PATIENCE)
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining(why);
    }
}
