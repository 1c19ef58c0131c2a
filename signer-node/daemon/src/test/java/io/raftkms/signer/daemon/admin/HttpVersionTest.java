package io.raftkms.signer.daemon.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.calls.AdminTransport;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP port has no authentication, so it must not expose the parser of HTTP/2 in a process that holds keys. */
@NullMarked
class HttpVersionTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String OK = "HTTP/1.1 200";
    private static final String UPGRADE = "GET /healthz HTTP/1.1\r\nHost: localhost\r\n"
            + "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n\r\n";

    /** The client's preface and an empty SETTINGS frame, RFC 9113 section 3.4. */
    private static final String PRIOR_KNOWLEDGE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    @Test
    void memberDoesNotSpeakHttp2(@TempDir Path directory) throws Exception {
        try (AdminFixture admin = new AdminFixture(directory)) {
            assertNoHttp2(admin.server.listenHttp(LOOPBACK, 0));
        }
    }

    @Test
    void relayDoesNotSpeakHttp2() throws Exception {
        Vertx vertx = AdminTransport.vertx();
        try (AdminServer relay = AdminServer.ofRelay(vertx, Optional::empty, () -> "", router -> {})) {
            assertNoHttp2(relay.listenHttp(LOOPBACK, 0));
        } finally {
            vertx.close().await();
        }
    }

    private static void assertNoHttp2(int port) throws IOException {
        assertThat(new String[] {
                    startOfAnswer(port, UPGRADE),
                    startOfAnswer(port, PRIOR_KNOWLEDGE),
                    // Load balancers check health with HTTP/1.0.
                    startOfAnswer(port, "GET /healthz HTTP/1.0\r\n\r\n")
                })
                .containsExactly(OK, "HTTP/2.0 501", "HTTP/1.0 200");
    }

    /** The version and the status of a status line. A server of HTTP/2 would send a binary frame instead. */
    private static String startOfAnswer(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getByName(LOOPBACK), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readNBytes(OK.length()), ISO_8859_1);
        }
    }
}
