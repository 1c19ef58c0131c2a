package io.raftkms.signer.marks.rpc;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.signer.io.BoundedCall;
import io.raftkms.signer.io.HttpHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One call of a node over HTTP, by a member, a command or a relay. The body passes an {@link AnswerFilter} as it arrives. */
final class NodeHttp {
    static final Duration CONNECT = Duration.ofSeconds(5);

    private static final AnswerMemory MEMORY = new AnswerMemory();
    /** For the work on answers, also on those from relays. The threads end by themselves. */
    static final Executor THREADS =
            new Turns(4, () -> Duration.ofMillis(50), Executors.newCachedThreadPool(DaemonThreads.named("rpc-call")));

    private NodeHttp() {}

    /**
     * Completes within the limit. Fails with an {@link IOException} whose message has nothing of the answer.
     *
     * @param path with the query
     * @param begun runs when the head of the response has come
     */
    static CompletableFuture<RpcReply> get(
            HttpClient http, URI base, String path, Duration limit, Consumer<HttpResponse.ResponseInfo> begun) {
        long deadline = System.nanoTime() + limit.toNanos();
        AnswerLease room = MEMORY.lease(base.toString());
        CompletableFuture<RpcReply> givenUp = new CompletableFuture<>();
        return reachable(base, limit)
                .thenCompose(root -> BoundedCall.sendAsync(
                        http,
                        HttpRequest.newBuilder(URI.create(root.replaceAll("/+$", "") + path))
                                .build(),
                        head -> {
                            begun.accept(head);
                            return new FilteredBody(head.statusCode(), room, givenUp);
                        },
                        Duration.ofNanos(deadline - System.nanoTime())))
                .thenApply(HttpResponse::body)
                // When a body is given up, the client may report the closed connection instead of the reason.
                .exceptionallyCompose(failure -> givenUp.isDone() ? givenUp : CompletableFuture.failedFuture(failure))
                .handleAsync(
                        (reply, failure) -> {
                            room.close();
                            if (failure != null) {
                                throw new CompletionException(
                                        new IOException(RpcFailure.reason(failure, limit), failure));
                            }
                            return reply;
                        },
                        THREADS);
    }

    /** Java's client refuses a name with an underscore, so it gets the IP address of such a host. */
    private static CompletableFuture<String> reachable(URI base, Duration limit) {
        if (base.getHost() != null) {
            return CompletableFuture.completedFuture(base.toString());
        }
        HttpHost host = HttpHost.of(base).orElseThrow();
        return CompletableFuture.supplyAsync(() -> withIpAddress(host) + base.getRawPath(), THREADS)
                .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static URI withIpAddress(HttpHost host) {
        try {
            String address = InetAddress.getByName(host.name()).getHostAddress();
            return new URI("http", null, address, host.port(), null, null, null);
        } catch (UnknownHostException | URISyntaxException e) {
            throw new CompletionException(e);
        }
    }

    /** Asks for more bytes only when it has filtered the last ones, so a fast node waits in its own socket. */
    private static final class FilteredBody implements HttpResponse.BodySubscriber<RpcReply> {
        private final int status;
        private final AnswerLease room;
        private final CompletableFuture<RpcReply> givenUp;
        private final CompletableFuture<RpcReply> body = new CompletableFuture<>();
        private final AnswerFilter filter = new AnswerFilter();
        private Flow.Subscription subscription;

        FilteredBody(int status, AnswerLease room, CompletableFuture<RpcReply> givenUp) {
            this.status = status;
            this.room = room;
            this.givenUp = givenUp;
        }

        @Override
        public CompletionStage<RpcReply> getBody() {
            return body;
        }

        @Override
        public void onSubscribe(Flow.Subscription bytes) {
            subscription = bytes;
            bytes.request(1);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            if (body.isDone()) {
                return;
            }
            try {
                for (ByteBuffer bytes : buffers) {
                    if (!LargeAnswers.inTurnIf(filter.received() > LargeAnswers.BYTES, () -> fits(bytes))) {
                        throw new UnusableAnswerException(AnswerLease.FULL);
                    }
                }
                if (!filter.isMalformed()) {
                    subscription.request(1);
                    return;
                }
                givenUp.complete(new RpcReply(status, filter.finish()));
            } catch (IOException e) {
                givenUp.completeExceptionally(e);
            }
            subscription.cancel();
            body.cancel(false);
        }

        private boolean fits(ByteBuffer bytes) throws IOException {
            filter.feed(bytes);
            return room.resize(filter.size());
        }

        @Override
        public void onError(Throwable failure) {
            body.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            if (body.isDone()) {
                return;
            }
            body.complete(new RpcReply(status, filter.finish()));
        }
    }
}
