package io.raftkms.consensus.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.cluster.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HostConnectionTest {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    @Test
    void skipsAnAddressWhereNobodyListens() throws Exception {
        InetAddress nobody = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        InetAddress here = InetAddress.getLoopbackAddress();
        try (ServerSocket listener = new ServerSocket(0, 1, here);
                Socket connection =
                        HostConnection.open(new InetAddress[] {nobody, here}, listener.getLocalPort(), LIMIT)) {
            assertThat(connection.getInetAddress()).isEqualTo(here);
        }
    }

    @Test
    void failsWhereNoAddressAccepts() {
        assertThatThrownBy(() -> HostConnection.open("127.0.0.1", FreePorts.take(), LIMIT))
                .isInstanceOf(IOException.class);
    }
}
