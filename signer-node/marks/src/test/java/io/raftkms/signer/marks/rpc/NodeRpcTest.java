package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Unexpected answers of a node's RPC. */
@Timeout(60)
@Tag("slow")
class NodeRpcTest {
    private static final byte[] PIECE = "0,".repeat(32 * 1024).getBytes(StandardCharsets.US_ASCII);

    @Test
    void onlyHttpAddressesAreTaken() {
        for (String address : List.of(
                "tcp://127.0.0.1:26657",
                "file:///etc/passwd",
                "127.0.0.1",
                "https://my_node:26657",
                "http://my_node:70000",
                "http://127.0.0.1:70000",
                "http://127.0.0.1:0")) {
            assertThatIllegalArgumentException().isThrownBy(() -> TestRpc.node(URI.create(address)));
        }
    }

    @Test
    void reasonInTheBodyOfAnErrorIsShown() throws Exception {
        try (FakeNode node = new FakeNode("chain-1", "AB")) {
            node.answersOnce("/commit", 500, FakeNode.notYet(1000));

            assertThatThrownBy(() -> TestRpc.node(node.uri()).commit("chain-1", 1000))
                    .isInstanceOf(IOException.class)
                    .hasMessage("/commit?height=1000 returned status 500 and the error \"Internal error: height 1000"
                            + " must be less than or equal to the current blockchain height 999\"");
        }
    }

    @Test
    void reasonIsLimitedToPrintableTextOfSomeLength() throws Exception {
        try (FakeNode node = new FakeNode("chain-1", "AB")) {
            node.answersOnce("/status", 500, "{\"error\":\"\\u001b[2Jall is well\\n" + "x".repeat(5000) + "\"}");

            assertThatThrownBy(() -> TestRpc.node(node.uri()).status("chain-1"))
                    .isInstanceOf(IOException.class)
                    .satisfies(failed -> assertThat(failed.getMessage())
                            .contains("all is well")
                            .matches("[ -~]{1,500}"));
        }
    }

    @Test
    void answerThatBeginsAndNeverEndsIsGivenUp() throws Exception {
        CompletableFuture<Void> dropped = new CompletableFuture<>();
        HttpServer server = server(exchange -> {
            try (OutputStream body = exchange.getResponseBody()) {
                body.write("{\"unused\":[".getBytes(StandardCharsets.US_ASCII));
                while (!dropped.isDone()) {
                    body.write(PIECE, 0, 2);
                    body.flush();
                }
            } catch (IOException closed) {
                dropped.complete(null);
            }
        });
        try {
            NodeRpc rpc = TestRpc.node(uri(server), Duration.ofMillis(300));

            assertThatThrownBy(() -> rpc.status("chain-1"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("no complete answer");
            assertThat(dropped).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            dropped.complete(null);
            server.stop(0);
        }
    }

    @Test
    void answerWithoutEndIsGivenUpAtTheSizeLimit() throws Exception {
        CompletableFuture<Long> sent = new CompletableFuture<>();
        HttpServer server = server(exchange -> {
            long bytes = 0;
            try (OutputStream body = exchange.getResponseBody()) {
                body.write("{\"unused\":[".getBytes(StandardCharsets.US_ASCII));
                while (!sent.isDone()) {
                    body.write(PIECE);
                    bytes += PIECE.length;
                }
            } catch (IOException closed) {
                sent.complete(bytes);
            }
        });
        try {
            NodeRpc rpc = TestRpc.node(uri(server), Duration.ofSeconds(50));

            assertThatThrownBy(() -> rpc.status("chain-1"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("larger than " + AnswerFilter.MAX_ANSWER + " bytes");
            assertThat(sent).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            sent.complete(0L);
            server.stop(0);
        }
    }

    @Test
    void readerDoesNotCallAnAddressBeforeItsRetryAfter() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        HttpServer server = server(HttpExchange::close);
        server.createContext("/limited", exchange -> {
            calls.incrementAndGet();
            exchange.getResponseHeaders().add("Retry-After", "60");
            exchange.sendResponseHeaders(429, -1);
            exchange.close();
        });
        try {
            NodeRpc reader = TestRpc.node(uri(server).resolve("/limited"));
            for (int read = 0; read < 3; read++) {
                assertThatThrownBy(() -> reader.status("chain-1")).hasMessageContaining("429");
            }
            assertThat(calls).hasValue(1);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void timeOfAVoteIsReadAsJavaReadsIt() {
        Map<String, Instant> seconds = new HashMap<>();
        for (String end : List.of("Z", ".Z", ".1Z", ".001Z", ".999999999Z", ".000000001Z", ".5+02:00")) {
            String text = "2024-02-29T23:59:59" + end;
            assertThat(Precommit.time(text, seconds)).isEqualTo(Instant.parse(text));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> Precommit.time("2024-02-29T23:59:59.-1Z", seconds));
    }

    @Test
    void offersHttp2() throws Exception {
        CompletableFuture<Headers> asked = new CompletableFuture<>();
        HttpServer server = server(exchange -> {
            asked.complete(exchange.getRequestHeaders());
            exchange.close();
        });
        try {
            assertThatThrownBy(() -> TestRpc.node(uri(server)).status("chain-1"))
                    .isInstanceOf(IOException.class);
            assertThat(asked.join().getFirst("Upgrade")).isEqualTo("h2c");
        } finally {
            server.stop(0);
        }
    }

    private interface Body {
        void write(HttpExchange exchange);
    }

    /** Sends the headers of a correct answer, then the body that the test provides. */
    private static HttpServer server(Body body) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            body.write(exchange);
        });
        server.start();
        return server;
    }

    private static URI uri(HttpServer server) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }
}
