package io.raftkms.chaos.simulation;

import com.sun.net.httpserver.HttpServer;
import io.raftkms.chaos.chain.RpcAnswers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/** The HTTP server behind a chain's {@code rpc}. The program trusts an address differently from a relay, so it needs one. */
final class IndependentNode implements AutoCloseable {
    static final RpcAnswers.Response UNAVAILABLE = new RpcAnswers.Response(503, "Service Unavailable");

    private final HttpServer server;
    private volatile Function<URI, RpcAnswers.Response> answers = uri -> UNAVAILABLE;

    IndependentNode() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                RpcAnswers.Response response = answers.apply(exchange.getRequestURI());
                byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(response.status(), body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    /** Serves these answers from now on, and returns the address. */
    URI serve(Function<URI, RpcAnswers.Response> next) {
        answers = next;
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
