package io.raftkms.signer.member.signing;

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
import io.raftkms.consensus.Silence;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * Makes a link's connection follow the member's {@link Silence}. During a silence it drops all bytes in both
 * directions, and neither connects nor closes, so the node has to wait for its own deadline. A connection that has lost
 * a byte carries none again, and is closed when the silence ends.
 *
 * <p>The ports of a member have a twin of this class, because Ratis brings its own copy of Netty.
 */
final class SilentLink extends ChannelDuplexHandler {
    private final Silence silence;
    private boolean broken;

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
    public void connect(ChannelHandlerContext context, SocketAddress to, SocketAddress from, ChannelPromise connected) {
        silence.afterwards(() -> context.connect(to, from, connected));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (loses(context)) {
            ReferenceCountUtil.release(bytes);
        } else {
            context.fireChannelRead(bytes);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise written) {
        if (loses(context)) {
            ReferenceCountUtil.release(bytes);
            written.trySuccess();
        } else {
            context.write(bytes, written);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise closed) {
        silence.afterwards(() -> context.close(closed));
    }

    private boolean loses(ChannelHandlerContext context) {
        if (!broken && silence.isOn()) {
            broken = true;
            silence.afterwards(context::close);
        }
        return broken;
    }
}
