package io.raftkms.signer.signing.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.ReferenceCountUtil;
import io.raftkms.consensus.Cable;
import io.raftkms.consensus.Silence;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Puts a {@link Cable} into the connection of each link. */
final class SilentLink extends ChannelDuplexHandler {
    private final Silence silence;
    private Cable cable;

    SilentLink(Silence silence) {
        this.silence = silence;
    }

    /** Event loops that give each of their connections this handler, below all others. */
    static EventLoopGroup loops(int count, ThreadFactory threads, IoHandlerFactory transport, Silence silence) {
        return new MultiThreadIoEventLoopGroup(count, threads, transport) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
                return new SingleThreadIoEventLoop(this, executor, handlers) {
                    @Override
                    public ChannelFuture register(Channel channel) {
                        channel.pipeline().addFirst(new SilentLink(silence));
                        return super.register(channel);
                    }
                };
            }
        };
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        cable = new Cable(silence, context::close);
    }

    @Override
    public void connect(ChannelHandlerContext context, SocketAddress to, SocketAddress from, ChannelPromise connected) {
        cable.whenPlugged(() -> context.connect(to, from, connected));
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
