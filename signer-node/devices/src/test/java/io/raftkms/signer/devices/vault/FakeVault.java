package io.raftkms.signer.devices.vault;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.raftkms.signer.RecordedKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The few paths of Vault that a signer calls, with the answers that OpenBao 2.7.2 gave, and with faults. */
final class FakeVault implements AutoCloseable {
    static final String READ = "/v1/transit/keys/validator";
    static final String SIGN = "/v1/transit/sign/validator";
    static final String LOOK_UP = "/v1/auth/token/lookup-self";
    static final String RENEW = "/v1/auth/token/renew-self";

    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String DENIED = "{\"errors\":[\"1 error occurred:\\n\\t* permission denied\\n\\n\"]}";

    /** An answer that a test prescribes. */
    record Answer(int status, String body) {}

    final RecordedKey key = new RecordedKey(1);
    /** By path; other paths are answered as by a healthy server. */
    final Map<String, Answer> answers = new ConcurrentHashMap<>();
    /** Paths whose answer waits. */
    final Map<String, CountDownLatch> waiting = new ConcurrentHashMap<>();

    final Set<String> tokens = ConcurrentHashMap.newKeySet();
    final List<String> asked = new CopyOnWriteArrayList<>();
    /** Of the latest request. */
    volatile Headers headers = new Headers();

    /** The only namespace in which a policy allows the paths of tokens. */
    volatile Optional<String> ofTokens = Optional.empty();

    /** How many more calls a standby refuses that has not yet what the active server has written. */
    final AtomicInteger behind = new AtomicInteger();

    volatile boolean renewable = true;
    volatile long ttl = 60;
    volatile long ttlAfterRenewal = 60;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    FakeVault() throws IOException {
        this(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
    }

    private FakeVault(HttpServer server) {
        this.server = server;
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    /**
     * @param asksForCertificate whether it talks only to clients with a certificate that it trusts
     */
    static FakeVault withTls(SSLContext tls, boolean asksForCertificate) throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters wanted = tls.getDefaultSSLParameters();
                wanted.setNeedClientAuth(asksForCertificate);
                parameters.setSSLParameters(wanted);
            }
        });
        return new FakeVault(server);
    }

    URI address() {
        String scheme = server instanceof HttpsServer ? "https" : "http";
        return URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
    }

    /** What the server says about the key, as JSON; a test may change parts of the text. */
    String keyAnswer() {
        return """
            {"data":{"derived":false,"keys":{"1":{"name":"ed25519","public_key":"%s"}},"latest_version":1,\
            "min_decryption_version":1,"min_encryption_version":0,"soft_deleted":false,"type":"ed25519"}}\
            """.formatted(base64(key.publicKey().bytes()));
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        byte[] sent = exchange.getRequestBody().readAllBytes();
        headers = exchange.getRequestHeaders();
        asked.add(path);
        if (waiting.containsKey(path)) {
            awaitQuietly(waiting.get(path));
        }
        Answer answer = answers.containsKey(path) ? answers.get(path) : healthy(path, sent);
        if (answer.status() == 307) {
            exchange.getResponseHeaders().set("Location", answer.body());
        }
        byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(answer.status(), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private Answer healthy(String path, byte[] sent) throws IOException {
        if (behind.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            return new Answer(412, "{\"errors\":[\"required index state not present\"]}");
        }
        String token = headers.getFirst("X-Vault-Token");
        String namespace =
                Optional.ofNullable(headers.getFirst("X-Vault-Namespace")).orElse("");
        boolean elsewhere = path.startsWith("/v1/auth/token/")
                && !ofTokens.orElse(namespace).equals(namespace);
        if (elsewhere || !tokens.contains(token)) {
            return new Answer(403, "{\"errors\":[\"permission denied\"]}");
        }
        return switch (path) {
            case READ -> new Answer(200, keyAnswer());
            case SIGN -> new Answer(200, signed(JSON.readTree(sent)));
            case LOOK_UP -> new Answer(200, """
                {"data":{"id":"%s","creation_ttl":60,"expire_time":"2026-12-21T21:27:06Z","num_uses":0,\
                "renewable":%s,"ttl":%d}}\
                """.formatted(token, renewable, ttl));
            case RENEW -> new Answer(200, """
                {"auth":{"client_token":"%s","lease_duration":%d,"renewable":true}}\
                """.formatted(token, ttlAfterRenewal));
            default -> new Answer(403, DENIED);
        };
    }

    private String signed(JsonNode request) {
        ByteString input = ByteString.copyFrom(
                Base64.getDecoder().decode(request.path("input").asString()));
        ByteString signature = key.sign(input, Duration.ofSeconds(1)).join();
        int version = request.path("key_version").asInt();
        return "{\"data\":{\"key_version\":%d,\"signature\":\"vault:v%d:%s\"}}"
                .formatted(version, version, base64(signature));
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        waiting.values().forEach(CountDownLatch::countDown);
        server.stop(0);
        threads.shutdownNow();
    }
}
