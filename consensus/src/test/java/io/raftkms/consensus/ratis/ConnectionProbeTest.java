package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.ratis.RaftConnections.ConnectionProbe;
import io.raftkms.consensus.ratis.RaftConnections.ProbeOutcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectionProbeTest {
    private static final Duration LONG = Duration.ofSeconds(50);

    @Test
    void aRefusedCallIsAFailureButNoSilence() throws IOException {
        Server port = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .build()
                .start();

        assertThat(answers(port.getPort(), LONG)).isEqualTo(ProbeOutcome.FAILED);

        port.shutdownNow();
    }

    @Test
    void aClosedPortDoesNotCountAsASilentHost() {
        assertThat(answers(FreePorts.take(), LONG)).isEqualTo(ProbeOutcome.FAILED);
    }

    @Test
    void aSilentHostDoesNotAnswer() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(answers(silent.getLocalPort(), Duration.ofMillis(200))).isEqualTo(ProbeOutcome.SILENT);
        }
    }

    private static ProbeOutcome answers(int port, Duration limit) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            return ConnectionProbe.call(channel, limit).join();
        } finally {
            channel.shutdownNow();
        }
    }
}
