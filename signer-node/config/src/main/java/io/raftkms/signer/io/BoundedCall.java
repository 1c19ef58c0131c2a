package io.raftkms.signer.io;

import io.raftkms.consensus.DaemonThreads;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An HTTP call whose limits on size and time cover the whole answer. Java's own timeout ends with the headers. */
public final class BoundedCall {
    /** If one of its default threads cannot start, Java's client silently shuts down for good. */
    private static final Executor THREADS = Executors.newCachedThreadPool(DaemonThreads.named("http-client"));

    private BoundedCall() {}

    /**
     * What all clients have in common; each adds its time to connect, its own CAs or its proxy. Redirects are not followed, since
     * secrets would go with them. In HTTP/2, calls would share one connection, also for minutes after the network has lost
     * it.
     */
    public static HttpClient.Builder client() {
        return HttpClient.newBuilder()
                .executor(THREADS)
                .sslContext(ClientTls.context(ExtraAuthorities.NONE))
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER);
    }

    /**
     * Sends a request and waits for the last byte of the answer.
     *
     * @param bytes a longer body fails the call
     * @throws TimeoutException after the time limit; the call is cancelled then
     * @throws ExecutionException with what went wrong as its cause
     */
    public static HttpResponse<byte[]> send(HttpClient http, HttpRequest request, long bytes, Duration limit)
            throws TimeoutException, ExecutionException, InterruptedException {
        CompletableFuture<HttpResponse<byte[]>> response = http.sendAsync(request, BoundedBody.of(bytes));
        try {
            return response.get(Math.max(0, limit.toNanos()), TimeUnit.NANOSECONDS);
        } finally {
            response.cancel(true);
        }
    }

    /**
     * Sends a request without waiting for the answer. The result fails with a {@link TimeoutException} after the time
     * limit; the call is cancelled then.
     *
     * @param body has to limit the size
     */
    public static <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpClient http, HttpRequest request, HttpResponse.BodyHandler<T> body, Duration limit) {
        CompletableFuture<HttpResponse<T>> response = http.sendAsync(request, body);
        // On a copy, because a future that has timed out can no longer cancel its call.
        return response.copy()
                .orTimeout(Math.max(0, limit.toNanos()), TimeUnit.NANOSECONDS)
                .whenComplete((_, _) -> response.cancel(true));
    }

    /**
     * Collects the body of a response in memory, up to a limit. At the first byte above the limit, the connection is
     * closed.
     */
    static final class BoundedBody implements HttpResponse.BodySubscriber<byte[]> {
        private final HttpResponse.BodySubscriber<byte[]> body = HttpResponse.BodySubscribers.ofByteArray();
        private final long limit;
        private Flow.Subscription subscription;
        private long received;

        private BoundedBody(long limit) {
            this.limit = limit;
        }

        /** @param limit in bytes; a longer body ends the call with an {@link IOException} */
        static HttpResponse.BodyHandler<byte[]> of(long limit) {
            return _ -> new BoundedBody(limit);
        }

        @Override
        public CompletionStage<byte[]> getBody() {
            return body.getBody();
        }

        @Override
        public void onSubscribe(Flow.Subscription bytes) {
            subscription = bytes;
            body.onSubscribe(bytes);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            if (received > limit) {
                return;
            }
            received += buffers.stream().mapToLong(ByteBuffer::remaining).sum();
            if (received > limit) {
                subscription.cancel();
                body.onError(new TooLongException(limit));
            } else {
                body.onNext(buffers);
            }
        }

        @Override
        public void onError(Throwable failure) {
            body.onError(failure);
        }

        @Override
        public void onComplete() {
            body.onComplete();
        }
    }
}
