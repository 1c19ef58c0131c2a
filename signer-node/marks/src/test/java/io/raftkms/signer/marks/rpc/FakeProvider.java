package io.raftkms.signer.marks.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A provider's proxy in front of a {@link FakeNode}: a cache, and a load balancer with a second node that is stuck. */
public final class FakeProvider implements AutoCloseable {
    private static final List<String> KNOWN = List.of("height", "page", "per_page");

    /** What the proxy does with a URL that a node would read like another one. */
    public enum Urls {
        KEPT_APART,
        UNKNOWN_PARAMETERS_REFUSED,
        UNKNOWN_PARAMETERS_DROP_THE_CONNECTION,
        /** No URL passes the cache. */
        NORMALIZED
    }

    private final FakeNode node;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<String> cachedPaths = ConcurrentHashMap.newKeySet();
    private final Map<String, String> cache = new ConcurrentHashMap<>();
    private final AtomicLong calls = new AtomicLong();
    private volatile Urls urls = Urls.KEPT_APART;
    private volatile Stuck stuck;

    private record Stuck(FakeNode node, long at, int every, int inARow) {}

    public FakeProvider(FakeNode node) throws IOException {
        this.node = node;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Keeps each answer to these paths for good. */
    public void caches(Urls treated, String... paths) {
        urls = treated;
        cachedPaths.addAll(List.of(paths));
    }

    /** From the next call on, the first few of every so many calls reach a node that has stopped at this block. */
    public void sendsToStuck(FakeNode second, long at, int inARow, int every) {
        second.haltsAfter(at);
        second.notFinalFrom(at);
        calls.set(0);
        stuck = new Stuck(second, at, every, inARow);
    }

    /** A call of another customer. */
    public void isAskedFor(String path) throws IOException {
        read(uri().resolve(path));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void answer(HttpExchange exchange) throws IOException {
        URI asked = exchange.getRequestURI();
        List<String> parameters = Stream.of(
                        Objects.requireNonNullElse(asked.getRawQuery(), "").split("&"))
                .filter(one -> !one.isEmpty())
                .toList();
        if (urls == Urls.UNKNOWN_PARAMETERS_REFUSED && !parameters.stream().allMatch(FakeProvider::isKnown)) {
            send(exchange, 400, "unknown parameter");
            return;
        }
        if (urls == Urls.UNKNOWN_PARAMETERS_DROP_THE_CONNECTION
                && !parameters.stream().allMatch(FakeProvider::isKnown)) {
            exchange.close();
            return;
        }
        String query = parameters.stream().filter(FakeProvider::isKnown).collect(Collectors.joining("&"));
        String normal = asked.getPath() + (query.isEmpty() ? "" : "?" + query);
        String cacheKey = urls == Urls.NORMALIZED ? normal : asked.toString();
        if (cache.containsKey(cacheKey)) {
            send(exchange, 200, cache.get(cacheKey));
            return;
        }
        Stuck second = stuck;
        boolean toStuck = second != null && calls.getAndIncrement() % second.every() < second.inARow();
        long height = query.startsWith("height=") ? Long.parseLong(query.replaceAll("height=([0-9]+).*", "$1")) : 0;
        if (toStuck && height > second.at()) {
            send(exchange, 500, FakeNode.notYet(height));
            return;
        }
        String body = read((toStuck ? second.node() : node).uri().resolve(normal));
        if (cachedPaths.contains(asked.getPath())) {
            cache.put(cacheKey, body);
        }
        send(exchange, 200, body);
    }

    private static boolean isKnown(String parameter) {
        return KNOWN.contains(parameter.replaceAll("=.*", ""));
    }

    private static String read(URI uri) throws IOException {
        try (InputStream body = uri.toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
