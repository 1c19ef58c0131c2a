package io.raftkms.signer.signing.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.raftkms.signer.signing.budget.RateLimit;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the work that one node can cause, by pausing the reads of its link. Nothing is refused or lost: the bytes wait
 * in the socket. The limit outlasts connections, so a node gains nothing by reconnecting. Runs on the link's event loop.
 */
@ChannelHandler.Sharable
final class ReadPace extends ChannelInboundHandlerAdapter {
    /** Enough for the largest vote extension with four blocks a second. */
    static final int BYTES_PER_SECOND = 4 << 20;

    static final int BURST_BYTES = 2 * BYTES_PER_SECOND;

    /** A Secret Connection's frame has about this size, so a unix socket gets the same number of requests. */
    private static final int SMALLEST_READ = 1024;

    /** A refusal is answered at once, but writes to the log and the audit log. A node gets 100 a second. */
    private static final int REFUSAL_BYTES = BYTES_PER_SECOND / 100;

    private final LongSupplier nanoTime;
    private final RateLimit limit;

    ReadPace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.limit = new RateLimit(BYTES_PER_SECOND, BURST_BYTES, nanoTime.getAsLong());
    }

    void refused() {
        limit.charge(REFUSAL_BYTES, nanoTime.getAsLong());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        Duration pause = limit.charge(Math.max(SMALLEST_READ, ((ByteBuf) bytes).readableBytes()), nanoTime.getAsLong());
        if (!pause.isZero() && ctx.channel().config().isAutoRead()) {
            ctx.channel().config().setAutoRead(false);
            Future<?> unused = ctx.executor()
                    .schedule(() -> ctx.channel().config().setAutoRead(true), pause.toNanos(), TimeUnit.NANOSECONDS);
        }
        ctx.fireChannelRead(bytes);
    }
}
