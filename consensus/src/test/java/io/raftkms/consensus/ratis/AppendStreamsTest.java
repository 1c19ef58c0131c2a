package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.UpgradeFloor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class AppendStreamsTest {
    private static final AppendEntriesReplyProto ACKNOWLEDGEMENT =
            AppendEntriesReplyProto.newBuilder().setMatchIndex(7).build();

    @Test
    void passesOnTheAcknowledgementOfAFollowerThatWaitsForItsFsync() throws Exception {
        assertThat(firstEvent(List.of(new FsyncedReplies(() -> 7, Runnable::run))))
                .isEqualTo(ACKNOWLEDGEMENT);
    }

    @Test
    void refusesTheAcknowledgementOfAFollowerBelowTheFloor() throws Exception {
        assertThat(firstEvent(List.of())).isEqualTo(UpgradeFloor.refusal("it"));
    }

    /** Returns the first reply, or why the streams have ended. */
    private static Object firstEvent(List<ServerInterceptor> ofFollower) throws Exception {
        Server follower = follower(ofFollower);
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        follower.getListenSockets().get(0))
                .usePlaintext()
                .build();
        CompletableFuture<Object> event = new CompletableFuture<>();
        try {
            AppendStreams streams = new AppendStreams(List.of(channel));
            streams.begin(new AppendStreams.Listener() {
                @Override
                public void answered(AppendEntriesReplyProto reply) {
                    event.complete(reply);
                }

                @Override
                public void ready() {}

                @Override
                public void ended(AppendStreams which, Status status) {
                    event.complete(CallFailure.of(status));
                }
            });
            streams.send(AppendEntriesRequestProto.getDefaultInstance());
            return event.get(1, TimeUnit.MINUTES);
        } finally {
            channel.shutdownNow();
            follower.shutdownNow();
        }
    }

    private static Server follower(List<ServerInterceptor> interceptors) throws IOException {
        RaftServerProtocolServiceImplBase service = new RaftServerProtocolServiceImplBase() {
            @Override
            public StreamObserver<AppendEntriesRequestProto> appendEntries(
                    StreamObserver<AppendEntriesReplyProto> replies) {
                return new StreamObserver<>() {
                    @Override
                    public void onNext(AppendEntriesRequestProto request) {
                        replies.onNext(ACKNOWLEDGEMENT);
                    }

                    @Override
                    public void onError(Throwable canceled) {}

                    @Override
                    public void onCompleted() {}
                };
            }
        };
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerInterceptors.intercept(service, interceptors))
                .build()
                .start();
    }
}
