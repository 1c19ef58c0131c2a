package io.raftkms.consensus.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class UsedPortTest {
    @Test
    void portOfAnotherListenerIsInUse() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(UsedPort.explainsFailureAt((InetSocketAddress) other.getLocalSocketAddress()))
                    .isTrue();
        }
    }

    @Test
    void foreignOrUnknownHostIsAnotherCause() {
        assertThat(UsedPort.explainsFailureAt(new InetSocketAddress("203.0.113.1", 26_670)))
                .isFalse();
        assertThat(UsedPort.explainsFailureAt(InetSocketAddress.createUnresolved("a.invalid", 26_670)))
                .isFalse();
    }
}
