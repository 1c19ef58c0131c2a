package io.raftkms.signer.daemon.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.calls.AdminTransport;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A web page must not read the HTTP port by pointing its own name at the loopback address. */
@NullMarked
class LocalHostNamesTest {
    private static final String LOOPBACK = "127.0.0.1";

    @Test
    void memberAnswersOnlyToLocalNames(@TempDir Path directory) throws Exception {
        try (AdminFixture admin = new AdminFixture(directory)) {
            assertOnlyLocalNames(admin.server.listenHttp(LOOPBACK, 0));
        }
    }

    @Test
    void relayAnswersOnlyToLocalNamesOnLoopbackEvenIfItListensEverywhere() throws Exception {
        Vertx vertx = AdminTransport.vertx();
        try (AdminServer relay = AdminServer.ofRelay(vertx, Optional::empty, () -> "", router -> {})) {
            assertOnlyLocalNames(relay.listenHttp(LOOPBACK, 0));
            int everywhere = relay.listenHttp("0.0.0.0", 0);
            assertOnlyLocalNames(everywhere);
            assertThat(status("127.0.1.1", everywhere, "signer-a:26679")).isEqualTo(200);
        } finally {
            vertx.close().await();
        }
    }

    private static void assertOnlyLocalNames(int port) throws IOException {
        for (String name : List.of("localhost", "LOCALHOST:8080", "127.0.0.1:26680", "[::1]:26680", "10.0.0.11")) {
            assertThat(status(LOOPBACK, port, name)).as(name).isEqualTo(200);
        }
        for (String name : List.of("page.example", "page.example:26680", "localhost.example", "127.0.0.1.example")) {
            assertThat(status(LOOPBACK, port, name)).as(name).isEqualTo(403);
        }
    }

    private static int status(String address, int port, String name) throws IOException {
        try (Socket socket = new Socket(InetAddress.getByName(address), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("GET /healthz HTTP/1.1\r\nHost: " + name + "\r\n\r\n").getBytes(ISO_8859_1));
            return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), ISO_8859_1).substring(9));
        }
    }
}
