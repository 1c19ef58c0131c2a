package io.raftkms.chaos.cluster;

import io.raftkms.chaos.cluster.Cluster.ClusterStatus;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The HTTP interface of a member.
 *
 * @param host where it listens
 */
public record HttpPage(HttpClient http, String host, int port) {
    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final int OK = 200;

    /** The interface of a member on this machine. */
    public HttpPage(HttpClient http, int port) {
        this(http, "127.0.0.1", port);
    }

    public void leave(String member, Path directory) throws IOException, InterruptedException {
        Files.writeString(directory.resolve(member + ".metrics.txt"), metrics());
        Files.writeString(directory.resolve(member + ".status.json"), read("/api/status"));
    }

    /** The member's view of the cluster; {@link ClusterStatus#NONE} if it does not answer. */
    public ClusterStatus status() throws InterruptedException {
        try {
            HttpResponse<String> response = get("/api/status");
            return response.statusCode() == OK ? ClusterStatus.parse(response.body()) : ClusterStatus.NONE;
        } catch (IOException noAnswer) {
            return ClusterStatus.NONE;
        }
    }

    /** The member's Prometheus metrics, or the reason if it does not answer. */
    public String metrics() throws InterruptedException {
        return read("/metrics");
    }

    /** Whether the member reports that it would sign. Unlike its cluster status, this asks no other member. */
    boolean saysReady() throws InterruptedException {
        try {
            return get("/readyz").statusCode() == OK;
        } catch (IOException noAnswer) {
            return false;
        }
    }

    boolean answers() throws InterruptedException {
        try {
            get("/readyz");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Whether the member reports that it leads. This asks no other member either. */
    boolean saysLeader() throws InterruptedException {
        return metrics().contains("\nraftkms_leader 1\n");
    }

    String read(String path) throws InterruptedException {
        try {
            return get(path).body();
        } catch (IOException noAnswer) {
            return "no answer: " + noAnswer + "\n";
        }
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return HttpGet.of(http, URI.create("http://" + host + ":" + port + path), LIMIT);
    }

    /**
     * An HTTP request with a time limit for the whole answer. The timeout of Java's client ends with the headers, so a
     * process that freezes after sending them would block the caller for ever.
     */
    public static final class HttpGet {
        private HttpGet() {}

        /**
         * @param limit for the connection and the whole answer
         * @throws IOException if there is no complete answer by then
         */
        public static HttpResponse<String> of(HttpClient http, URI uri, Duration limit)
                throws IOException, InterruptedException {
            CompletableFuture<HttpResponse<String>> response =
                    http.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
            try {
                return response.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                throw new IOException("no complete answer of " + uri + " within " + limit, e);
            } catch (ExecutionException e) {
                throw new IOException(uri + ": " + e.getCause(), e.getCause());
            } finally {
                response.cancel(true);
            }
        }
    }
}
