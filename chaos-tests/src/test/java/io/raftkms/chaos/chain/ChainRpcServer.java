package io.raftkms.chaos.chain;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Serves {@link RpcAnswers} over HTTP on a loopback port, while its node is up. It has no websocket. */
final class ChainRpcServer implements AutoCloseable {
    private final int port;
    private final Function<URI, Optional<RpcAnswers.Response>> answers;
    /** A frozen member in the middle of a request must not block the other callers. */
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final AtomicLong sickAnswers = new AtomicLong();
    private volatile Optional<Sickness> sickness = Optional.empty();
    private Optional<HttpServer> server = Optional.empty();

    /** The server does not listen yet. A request without an answer loses its connection. */
    ChainRpcServer(int port, Function<URI, Optional<RpcAnswers.Response>> answers) {
        this.port = port;
        this.answers = answers;
    }

    /** Opens the port, unless it is open. */
    synchronized void listen() throws IOException {
        if (server.isEmpty()) {
            // The JDK writes head and body separately, so Nagle's algorithm would delay every answer.
            System.setProperty("sun.net.httpserver.nodelay", "true");
            HttpServer opened = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
            opened.createContext("/", this::answer);
            opened.setExecutor(threads);
            opened.start();
            server = Optional.of(opened);
        }
    }

    /** Closes the port and all connections. */
    synchronized void stop() {
        server.ifPresent(open -> open.stop(0));
        server = Optional.empty();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            RpcAnswers.Response response =
                    answers.apply(exchange.getRequestURI()).orElseThrow(() -> new IOException("the node has stopped"));
            byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            Optional<Sickness> now = sickness;
            if (now.isPresent() && response.status() == 200) {
                sickAnswers.incrementAndGet();
                now.get().answer(exchange, response.body(), () -> sickness.equals(now));
                return;
            }
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    void setSickness(Optional<Sickness> next) {
        sickness = next;
    }

    long sickAnswers() {
        return sickAnswers.get();
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        stop();
        threads.shutdownNow();
    }
}
