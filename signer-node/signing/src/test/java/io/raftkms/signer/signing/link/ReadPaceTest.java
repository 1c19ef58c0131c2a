package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReadPaceTest {
    private static final int MIB = 1 << 20;

    private final AtomicLong now = new AtomicLong();
    private final ReadPace pace = new ReadPace(now::get);
    private EmbeddedChannel channel = connect();

    private EmbeddedChannel connect() {
        EmbeddedChannel connection = new EmbeddedChannel(pace);
        connection.freezeTime();
        return connection;
    }

    /** Returns whether the link goes on reading. */
    private boolean receive(int bytes) {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
        assertThat(channel.releaseInbound()).isTrue();
        return channel.config().isAutoRead();
    }

    private boolean readsAfter(long millis) {
        now.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        return channel.config().isAutoRead();
    }

    @Test
    void largestExtensionsOfAFastChainNeverWait() {
        for (int block = 0; block < 50; block++) {
            assertThat(receive(MIB)).isTrue();
            readsAfter(250);
        }
    }

    @Test
    void floodPausesTheReadsUntilItIsPaidFor() {
        assertThat(receive(ReadPace.BURST_BYTES)).isTrue();
        assertThat(receive(MIB)).isFalse();
        assertThat(readsAfter(249)).isFalse();
        assertThat(readsAfter(1)).isTrue();
    }

    @Test
    void refusalsCountAcrossConnectionsForAtMostASecond() {
        for (int refusal = 0; refusal < 10_000; refusal++) {
            pace.refused();
        }
        channel = connect();

        assertThat(receive(1)).isFalse();
        assertThat(readsAfter(1_000)).isTrue();
    }
}
