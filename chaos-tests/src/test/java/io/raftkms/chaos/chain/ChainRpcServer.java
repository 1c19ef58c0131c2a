package io.raftkms.chaos.chain;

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

/** Serves {@link RpcAnswers} over HTTP on a loopback port. It has no websocket. */
final class ChainRpcServer implements AutoCloseable {
    private final HttpServer server;
    /** A frozen member in the middle of a request must not block the other callers. */
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final AtomicLong sickAnswers = new AtomicLong();
    private volatile Optional<Sickness> sickness = Optional.empty();

    ChainRpcServer(int port, Function<URI, RpcAnswers.Response> answers) throws IOException {
        // The JDK writes head and body separately, so Nagle's algorithm would delay every answer.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                RpcAnswers.Response response = answers.apply(exchange.getRequestURI());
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
        });
        server.setExecutor(threads);
        server.start();
    }

    void setSickness(Optional<Sickness> next) {
        sickness = next;
    }

    long sickAnswers() {
        return sickAnswers.get();
    }

    int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
