package io.raftkms.consensus.peer;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.PeerClients.PeerChannel;
import io.raftkms.consensus.ratis.CallFailure;
import io.raftkms.consensus.ratis.PeerMethods;
import io.raftkms.consensus.tls.RelayTls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.NettyUtils;

/**
 * A relay's connection to the peer port of one member. It stays open, and reconnects by itself. Calls fail with
 * {@link PeerCallException}; canceling a future cancels its call.
 */
public interface RelayChannel extends AutoCloseable {
    CompletableFuture<byte[]> sign(byte[] request, Duration deadline);

    CompletableFuture<MemberReply> status(byte[] request, Duration deadline);

    /** Asks for the member's report: see {@link TrustExchange}. */
    CompletableFuture<MemberReply> trust(Duration deadline);

    /** Closes the channel without blocking. */
    @Override
    void close();

    /** Describes why a call failed, without the member's address. The text stays the same across attempts. */
    static String whyFailed(Throwable failure) {
        return CallFailure.of(failure);
    }

    /**
     * Starts connecting. The channel has its own thread for its network traffic and its deadlines. So a request wakes only
     * one thread, and the large messages of another channel cannot delay it.
     *
     * @param executor completes the futures of replies, except those with a signature
     * @param timer schedules reconnection attempts
     */
    static RelayChannel open(SocketAddressText port, RelayTls tls, Executor executor, ScheduledExecutorService timer) {
        String address = port.toString();
        EventLoopGroup thread;
        try {
            thread = NettyUtils.newEventLoopGroup("member", 1, true);
        } catch (IllegalStateException noDescriptor) {
            // Each channel is opened only once, so the relay would go on without this member.
            DaemonThreads.report(Thread.currentThread(), noDescriptor);
            throw noDescriptor;
        }
        NettyChannelBuilder target = NettyChannelBuilder.forTarget(address)
                .eventLoopGroup(thread)
                .channelType(NettyUtils.getSocketChannelClass(thread));
        PeerChannel channel =
                new PeerChannel(address, target, tls.forChannels(), executor, timer).guardedBy(tls.trust());
        Runnable unregister = tls.onRenewal(channel::renew);
        return new RelayChannel() {
            @Override
            public CompletableFuture<byte[]> sign(byte[] request, Duration deadline) {
                return channel.call(PeerMethods.RELAY_SIGN, request, deadline);
            }

            @Override
            public CompletableFuture<MemberReply> status(byte[] request, Duration deadline) {
                return channel.callAnyMember(PeerMethods.RELAY_STATUS, request, deadline);
            }

            @Override
            public CompletableFuture<MemberReply> trust(Duration deadline) {
                return channel.callAnyMember(PeerMethods.RELAY_TRUST, new byte[0], deadline);
            }

            @Override
            public void close() {
                unregister.run();
                channel.end();
                thread.shutdownGracefully();
            }
        };
    }
}
