package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.io.BoundedCall;
import io.raftkms.signer.io.ClientTls;
import io.raftkms.signer.io.ExtraAuthorities;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The connections to RPC addresses. A firewall or a load balancer can drop a connection without telling either end. Java
 * would go on using it: an HTTP/2 connection until the kernel gives up, and each pooled HTTP/1.1 connection for one more
 * call. So a call whose response has not begun after a third of its time is made once more with a new client, and the
 * first response counts. That also passes a node that hangs behind a load balancer.
 *
 * <p>Thread-safe.
 */
final class NodeConnections {
    /** What Java buffers for each HTTP/2 call whose reader is busy. Its default is 16 MiB, and no builder can set it. */
    private static final String WINDOW_PROPERTY = "jdk.httpclient.windowsize";

    private static final int PARTS_OF_A_CALL = 3;
    /** All chains connect again with a new client, so one slow server must not cause that at every call. */
    private static final Duration BETWEEN_RENEWALS = Duration.ofSeconds(10);
    /** Longer than any call that was given the old client. */
    private static final Duration UNTIL_CLOSED = Duration.ofMinutes(1);

    private static final Map<ExtraAuthorities, NodeConnections> SHARED = new ConcurrentHashMap<>();

    private final ExtraAuthorities authorities;
    /** The addresses to which the client may have a connection. */
    private final Set<URI> connected = new HashSet<>();

    private HttpClient client;
    private long renewedNanos = System.nanoTime() - BETWEEN_RENEWALS.toNanos();

    NodeConnections(ExtraAuthorities authorities) {
        this.authorities = authorities;
        this.client = newClient(authorities);
    }

    /** The same for all chains with these CAs, and created at the first call, because each client has a thread. */
    static NodeConnections trusting(ExtraAuthorities authorities) {
        return SHARED.computeIfAbsent(authorities, NodeConnections::new);
    }

    /** As {@link NodeHttp#get}. */
    CompletableFuture<RpcReply> get(URI base, String path, Duration limit, RetryAfter rate) {
        long beganNanos = System.nanoTime();
        if (!rate.allowsCall()) {
            return CompletableFuture.failedFuture(new IOException("the server limits its callers (status 429)"));
        }
        CompletableFuture<Boolean> silent = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, limit.toNanos() / PARTS_OF_A_CALL, TimeUnit.NANOSECONDS);
        CompletableFuture<RpcReply> first = call(client(), base, path, limit, rate, () -> silent.complete(false))
                .whenComplete((_, _) -> silent.complete(false));
        return silent.thenComposeAsync(
                again -> {
                    Duration left = limit.minusNanos(System.nanoTime() - beganNanos);
                    return again
                            ? either(first, call(withoutConnectionTo(base), base, path, left, rate, () -> {}))
                            : first;
                },
                NodeHttp.THREADS);
    }

    private CompletableFuture<RpcReply> call(
            HttpClient used, URI base, String path, Duration limit, RetryAfter rate, Runnable begun) {
        return NodeHttp.get(used, base, path, limit, head -> {
            if (head.statusCode() == Inquiry.TOO_MANY_REQUESTS) {
                rate.hit(head.headers().firstValue("Retry-After"));
            }
            begun.run();
            responded(used, base);
        });
    }

    /** The earlier reply. If both calls fail, the reason is that of the first, which names the whole time limit. */
    private static CompletableFuture<RpcReply> either(
            CompletableFuture<RpcReply> first, CompletableFuture<RpcReply> second) {
        return first.exceptionallyCompose(_ -> second.exceptionallyCompose(_ -> first))
                .applyToEither(second.exceptionallyCompose(_ -> first), reply -> reply);
    }

    private synchronized HttpClient client() {
        return client;
    }

    private synchronized void responded(HttpClient used, URI base) {
        if (used.equals(client)) {
            connected.add(base);
        }
    }

    /** Java cannot close one connection of a client. An address that stays silent replaces the client only once. */
    private synchronized HttpClient withoutConnectionTo(URI base) {
        if (connected.contains(base) && System.nanoTime() - renewedNanos >= BETWEEN_RENEWALS.toNanos()) {
            closeLater(client);
            client = newClient(authorities);
            connected.clear();
            renewedNanos = System.nanoTime();
        }
        return client;
    }

    private static void closeLater(HttpClient old) {
        CompletableFuture.delayedExecutor(UNTIL_CLOSED.toNanos(), TimeUnit.NANOSECONDS, NodeHttp.THREADS)
                .execute(old::close);
    }

    /** A proxy in front of the node may speak HTTP/2 alone. */
    private static HttpClient newClient(ExtraAuthorities authorities) {
        System.getProperties().putIfAbsent(WINDOW_PROPERTY, Integer.toString(LargeAnswers.BYTES));
        return BoundedCall.client()
                .sslContext(ClientTls.context(authorities))
                .version(HttpClient.Version.HTTP_2)
                .connectTimeout(NodeHttp.CONNECT)
                .build();
    }
}
