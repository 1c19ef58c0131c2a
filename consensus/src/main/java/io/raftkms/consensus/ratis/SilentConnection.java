package io.raftkms.consensus.ratis;

import io.raftkms.consensus.Cable;
import io.raftkms.consensus.Silence;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelDuplexHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFactory;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPromise;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.ReflectiveChannelFactory;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;
import org.apache.ratis.util.NettyUtils;

/**
 * A handler for Ratis's copy of Netty that attaches a {@link Cable} to each incoming connection. It sits below TLS, so
 * a silence applies to every call, handshake and ping.
 */
public final class SilentConnection extends ChannelDuplexHandler {
    private final Silence silence;
    private Cable cable;

    SilentConnection(Silence silence) {
        this.silence = silence;
    }

    /** Runs a port on these threads, and gives each of its connections this handler. */
    public static NettyServerBuilder onEach(NettyServerBuilder port, EventLoopGroup threads, Silence silence) {
        ChannelFactory<ServerChannel> plain = new ReflectiveChannelFactory<>(NettyUtils.getServerChannelClass(threads));
        ChannelFactory<ServerChannel> listening = () -> {
            ServerChannel channel = plain.newChannel();
            channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object accepted) {
                    ((Channel) accepted).pipeline().addFirst(new SilentConnection(silence));
                    context.fireChannelRead(accepted);
                }
            });
            return channel;
        };
        return port.channelFactory(listening).bossEventLoopGroup(threads).workerEventLoopGroup(threads);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        cable = new Cable(silence, context::close);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (cable.loses()) {
            ReferenceCountUtil.release(bytes);
        } else {
            context.fireChannelRead(bytes);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise written) {
        if (cable.loses()) {
            ReferenceCountUtil.release(bytes);
            written.trySuccess();
        } else {
            context.write(bytes, written);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise closed) {
        cable.whenPlugged(() -> context.close(closed));
    }
}
