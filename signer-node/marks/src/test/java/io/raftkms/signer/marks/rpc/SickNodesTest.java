package io.raftkms.signer.marks.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.io.ExtraAuthorities;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Readers in a process of their own, which has half of the release's heap: the other half is for the rest of a member. */
@Tag("slow")
@Timeout(240)
class SickNodesTest {
    private static final int SICK = 40;
    private static final int VALIDATORS = 200;
    private static final String CHAIN = "c";
    private static final String STATUS = """
            {"result":{"node_info":{"network":"c"},
            "sync_info":{"latest_block_height":"6","latest_block_time":"2024-01-01T00:00:00Z"}}}""";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
        threads.shutdownNow();
    }

    @Test
    void fortySickNodesNeitherFillTheHeapNorFailAHealthyChain() throws Exception {
        List<byte[]> sick = Stream.of(
                        "{\"result\":[" + "{},".repeat(2_400_000) + "{}]}",
                        "{\"unused\":[" + "{},".repeat(2_400_000) + "{}]}",
                        "{\"result\":" + LongAnswers.list(15, i -> LongAnswers.list(4000, j -> "{}")) + "}",
                        "{\"result\":" + LongAnswers.list(900, i -> "\"" + "x".repeat(8000) + "\"") + "}",
                        "{\"error\":\"" + "x".repeat(7_000_000) + "\"}",
                        "[".repeat(7_000_000),
                        " ".repeat(20_000_000),
                        LongAnswers.commit("other", 5, AnswerFilter.MOST_VALIDATORS))
                .map(text -> text.getBytes(UTF_8))
                .toList();
        List<String> ports = new ArrayList<>();
        ports.add(serve(LongAnswers.commit(CHAIN, 5, VALIDATORS).getBytes(UTF_8)));
        for (int i = 0; i < SICK; i++) {
            ports.add(serve(sick.get(i % sick.size())));
        }

        assertThat(run(Readers.class, ports)).contains("refused " + SICK * Readers.CALLS);
    }

    @Test
    void hostNameMayHaveAnUnderscore() throws Exception {
        String port = serve(new byte[0]);

        assertThat(run(ByName.class, List.of("http://my_node:" + port + "/")))
                .contains("my_node:" + port + " is at 6", "/websocket returned HTTP status 200");
    }

    /** Reads each sick node directly and as a relay does, and the healthy node all the while. */
    static final class Readers {
        static final int CALLS = 4;

        private Readers() {}

        public static void main(String[] ports) throws Exception {
            ExecutorService pool = Executors.newCachedThreadPool();
            List<Future<Boolean>> calls = new ArrayList<>();
            for (int i = 0; i < SICK * CALLS; i++) {
                NodeRpc node = node(ports[1 + i / CALLS], i % 2 == 0);
                calls.add(pool.submit(() -> isRefused(node)));
            }
            pool.shutdown();
            for (int read = 0; read < 2 || !pool.isTerminated(); read++) {
                if (node(ports[0], read % 2 == 0).commit(CHAIN, 5).signers().size() != VALIDATORS) {
                    throw new IllegalStateException("the healthy chain's commit is incomplete");
                }
            }
            int refused = 0;
            for (Future<Boolean> call : calls) {
                refused += call.get() ? 1 : 0;
            }
            System.out.println("refused " + refused);
        }

        private static boolean isRefused(NodeRpc node) throws InterruptedException {
            try {
                node.commit(CHAIN, 5);
                return false;
            } catch (IOException e) {
                return e.getMessage().length() < 500;
            }
        }

        private static NodeRpc node(String port, boolean direct) {
            RelayedRpc relay = (at, chainId, question, limit) -> LoopbackRpc.read(chainId, at.port(), question);
            return direct
                    ? TestRpc.node(URI.create("http://127.0.0.1:" + port))
                    : new NodeRpc(new RelayPort("host", Integer.parseInt(port)), CHAIN, relay, NodeRpc.CALL);
        }
    }

    /** Calls a node, and opens its WebSocket. */
    static final class ByName {
        private ByName() {}

        public static void main(String[] address) throws Exception {
            URI base = URI.create(address[0]);
            NodeRpc node = TestRpc.node(base);
            System.out.println(node + " is at " + node.status(CHAIN).height());
            try (ProposalEvents events =
                    ProposalEvents.subscribe(CHAIN, base, ExtraAuthorities.NONE, proposal -> {}, System::nanoTime)) {
                System.out.println(await().forever().until(events::ended, Optional::isPresent));
            }
        }
    }

    private String run(Class<?> main, List<String> arguments) throws Exception {
        Path output = folder.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), "127.0.0.1 my_node\n"),
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(200, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Starts a node that has a correct status and gives this answer to every other call. Returns its port. */
    private String serve(byte[] answer) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/status", exchange -> send(exchange, STATUS.getBytes(UTF_8)));
        server.createContext("/", exchange -> send(exchange, answer));
        server.setExecutor(threads);
        server.start();
        servers.add(server);
        return Integer.toString(server.getAddress().getPort());
    }

    /** In pieces, because the server copies what it is given. */
    private static void send(HttpExchange exchange, byte[] answer) throws IOException {
        exchange.sendResponseHeaders(200, answer.length);
        try (OutputStream body = exchange.getResponseBody()) {
            for (int at = 0; at < answer.length; at += 65_536) {
                body.write(answer, at, Math.min(65_536, answer.length - at));
            }
        }
    }
}
