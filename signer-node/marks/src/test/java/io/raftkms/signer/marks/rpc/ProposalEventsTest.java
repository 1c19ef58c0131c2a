package io.raftkms.signer.marks.rpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.signer.io.ExtraAuthorities;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A server that misbehaves on its WebSocket. */
@Timeout(60)
class ProposalEventsTest {
    private static final String ACCEPTED = "HTTP/1.1 101 Switching Protocols\r\n\r\n";

    private final AtomicLong nanos = new AtomicLong();

    @AutoClose
    private ServerSocket server;

    @AutoClose
    private ProposalEvents events;

    @AutoClose
    private Socket client;

    @BeforeEach
    void connect() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        URI base = URI.create("http://127.0.0.1:" + server.getLocalPort());
        events = ProposalEvents.subscribe("c", base, ExtraAuthorities.NONE, proposal -> {}, nanos::get);
        client = server.accept();
    }

    static Stream<Arguments> endless() {
        String tooLong = NodeSocket.MAX_BYTES + " bytes";
        return Stream.of(
                Arguments.of("HTTP/1.1 200 OK\r\n\r\n", "body", "status 200"),
                Arguments.of("HTTP/1.1 101 OK\r\n", "A: b\r\n", tooLong),
                Arguments.of("", "\r\n", tooLong),
                Arguments.of(ACCEPTED + "\u0081\u007f", "\u0001", tooLong),
                Arguments.of(ACCEPTED + "\u0081\u007f", "\u00ff", "other than text"),
                Arguments.of(ACCEPTED + "\u0001\u0000", "\u0000\u0000", ProposalEvents.MOST_FRAMES + " messages"),
                Arguments.of("HTTP/1.1 302 Found\r\nLocation: /other\r\n\r\n", "body", "status 302"),
                Arguments.of(ACCEPTED + "\u0001\u0000", "\u0000d" + "x".repeat(100), tooLong),
                Arguments.of(ACCEPTED, "\u0082\u0000", "other than text"),
                Arguments.of(ACCEPTED, "\u0089\u0000", ProposalEvents.MOST_FRAMES + " messages"));
    }

    @ParameterizedTest(name = "{index}: {2}")
    @MethodSource("endless")
    void endlessInputClosesTheConnection(String start, String repeated, String reason) {
        try {
            OutputStream out = client.getOutputStream();
            out.write(start.getBytes(ISO_8859_1));
            while (true) {
                out.write(repeated.repeat(100).getBytes(ISO_8859_1));
            }
        } catch (IOException closed) {
            assertThat(await().until(events::ended, Optional::isPresent).orElseThrow())
                    .contains(reason);
        }
    }

    @Test
    void pingIsAnsweredButDoesNotReplaceTheSubscription() throws IOException {
        client.getOutputStream().write((ACCEPTED + "\u0089\u0001p").getBytes(ISO_8859_1));
        String head = "";
        while (!head.endsWith("\r\n\r\n")) {
            head += (char) client.getInputStream().read();
        }
        byte[] status = client.getInputStream().readNBytes(2);
        client.getInputStream().skipNBytes(4 + (status[1] & 0x7f));
        byte[] pong = client.getInputStream().readNBytes(7);
        assertThat(pong).startsWith(0x8a, 0x81);
        assertThat(pong[2] ^ pong[6]).isEqualTo('p');
        assertThat(events.ended()).isEmpty();

        nanos.addAndGet(Duration.ofSeconds(31).toNanos());

        assertThat(events.ended()).isPresent();
        assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
}
