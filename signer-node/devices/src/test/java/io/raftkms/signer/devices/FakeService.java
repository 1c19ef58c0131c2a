package io.raftkms.signer.devices;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP service on this host that answers as a test says, and records what it was asked. */
public final class FakeService implements AutoCloseable {
    /** A request: the path, the header {@code name}, and the body. */
    public record Request(HttpExchange exchange, String body) {
        public String path() {
            return exchange.getRequestURI().getPath();
        }

        public String header(String name) {
            return exchange.getRequestHeaders().getFirst(name);
        }
    }

    /** What the service answers. */
    public record Answer(int status, String body) {}

    /** Answers a request; may wait. */
    public interface Handler {
        Answer answer(Request request) throws InterruptedException;
    }

    /** Everything asked, in order. */
    public final List<Request> asked = new CopyOnWriteArrayList<>();

    /** How it answers from now on. */
    public volatile Handler handler;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    public FakeService(Handler handler) throws IOException {
        this.handler = handler;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            Request request = new Request(exchange, body);
            asked.add(request);
            Answer answer = handler.answer(request);
            byte[] bytes = answer.body().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(answer.status(), bytes.length);
            exchange.getResponseBody().write(bytes);
        } catch (InterruptedException e) {
            // The test is over.
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
