package io.raftkms.signer.admin.calls;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.FailureReport;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A command's side of a member's admin socket. */
public final class AdminClient implements AutoCloseable {
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    /** Longer than the slowest command: a leadership transfer may take five seconds. */
    private static final Duration ANSWER = Duration.ofSeconds(15);

    private final Path socket;
    private final Vertx vertx;
    private final HttpClient client;

    public AdminClient(Path socket) {
        this.socket = socket;
        this.vertx = AdminTransport.vertx();
        this.client = vertx.createHttpClient();
    }

    /** @throws CommandException if the member is not running, or answered with an expected failure */
    public <R> R get(AdminRoute<Void, R> route) {
        return get(route.path(), route.reply());
    }

    /** Runs a command; fails as {@link #get(AdminRoute)} does. */
    public <Q, R> R call(AdminRoute<Q, R> route, Q request) {
        return post(route.path(), request, route.reply());
    }

    /** As {@link #call(AdminRoute, Object)}, for commands that may take longer. */
    public <Q, R> R call(AdminRoute<Q, R> route, Q request, Duration limit) {
        return post(route.path(), request, route.reply(), limit);
    }

    /** Asks for any path, whether the table has it or not. Commands use {@link #get(AdminRoute)}. */
    public <T> T get(String path, Class<T> type) {
        return call(HttpMethod.GET, path, Buffer.buffer(), type, ANSWER);
    }

    public <T> T post(String path, Object body, Class<T> type) {
        return post(path, body, type, ANSWER);
    }

    /** As {@link #post(String, Object, Class)}, for commands that may take longer. */
    public <T> T post(String path, Object body, Class<T> type, Duration limit) {
        return call(HttpMethod.POST, path, Buffer.buffer(AdminJson.bytes(body)), type, limit);
    }

    private <T> T call(HttpMethod method, String path, Buffer body, Class<T> type, Duration limit) {
        requireListener();
        RequestOptions options = new RequestOptions()
                .setServer(SocketAddress.domainSocketAddress(socket.toString()))
                .setHost("localhost")
                .setMethod(method)
                .setURI(path);
        AdminExchange exchange = new AdminExchange(vertx);
        AdminExchange.Reply reply;
        try {
            reply = await(exchange.start(client, options, body), limit);
        } catch (CommandException failed) {
            exchange.giveUp();
            throw failed;
        }
        if (reply.status() == OK) {
            return read(path, reply, type);
        }
        if (reply.status() == AdminReply.CONFLICT || reply.status() == AdminReply.BAD_BODY) {
            throw read(path, reply, FailureReport.class).toException();
        }
        if (reply.status() == NOT_FOUND) {
            throw new CommandException(MessageCode.MEMBER_TOO_OLD, "the member does not support " + path);
        }
        throw new CommandException(
                MessageCode.UNEXPECTED,
                "the member answered " + path + " with " + reply.status() + ": " + reply.body());
    }

    private static <T> T read(String path, AdminExchange.Reply reply, Class<T> type) {
        try {
            return AdminJson.read(reply.body().getBytes(), type);
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    MessageCode.UNEXPECTED, "cannot read the member's answer to " + path + ": " + e.getMessage(), e);
        }
    }

    private void requireListener() {
        try {
            AdminTransport.requireListener(socket);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.MEMBER_NOT_RUNNING, "no process is listening on " + socket + ": " + e.getMessage(), e);
        }
    }

    private static <T> T await(Future<T> future, Duration limit) {
        try {
            return future.toCompletionStage().toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new CommandException(
                    MessageCode.OUTCOME_UNKNOWN, "the member closed the connection: " + PlainCause.of(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "no answer within " + limit.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "interrupted", e);
        }
    }

    @Override
    public void close() {
        vertx.close();
    }

    /**
     * Sends one request to a member and reads its whole answer. All of it runs on the event loop, from the first step on:
     * on another thread the body could arrive before its handler is registered.
     */
    static final class AdminExchange {
        /** A ledger with a hundred keys has about one MiB. */
        static final int MAX_ANSWER = 64 * 1024 * 1024;

        private final Context context;
        private final Promise<Reply> reply = Promise.promise();
        private HttpClientRequest request;
        private boolean givenUp;

        AdminExchange(Vertx vertx) {
            this.context = vertx.getOrCreateContext();
        }

        /** A complete answer. */
        record Reply(int status, Buffer body) {}

        Future<Reply> start(HttpClient client, RequestOptions options, Buffer body) {
            context.runOnContext(ignored -> client.request(options)
                    .compose(made -> send(made, body))
                    .compose(this::read)
                    .onComplete(reply));
            return reply.future();
        }

        /** The caller has stopped waiting: drops what was not sent yet, and does not reuse the connection. */
        void giveUp() {
            context.runOnContext(ignored -> {
                givenUp = true;
                if (request != null) {
                    request.reset();
                }
            });
        }

        private Future<HttpClientResponse> send(HttpClientRequest made, Buffer body) {
            request = made;
            if (givenUp) {
                made.reset();
                return Future.failedFuture(new IOException("the request was canceled before it was sent"));
            }
            return made.send(body);
        }

        private Future<Reply> read(HttpClientResponse response) {
            Promise<Reply> whole = Promise.promise();
            Buffer body = Buffer.buffer();
            response.exceptionHandler(whole::tryFail);
            response.endHandler(ignored -> whole.tryComplete(new Reply(response.statusCode(), body)));
            response.handler(piece -> {
                if (body.length() + piece.length() <= MAX_ANSWER) {
                    body.appendBuffer(piece);
                } else if (whole.tryFail(new IOException("the response is larger than " + MAX_ANSWER + " bytes"))) {
                    request.reset();
                }
            });
            return whole.future();
        }
    }
}
