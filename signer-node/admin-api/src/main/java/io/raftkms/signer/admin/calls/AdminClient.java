package io.raftkms.signer.admin.calls;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.FailureReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/** A command's side of a member's admin socket. */
public final class AdminClient implements AutoCloseable {
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    /** Longer than the slowest command: a leadership transfer may take five seconds. */
    private static final Duration ANSWER = Duration.ofSeconds(15);

    private final Path socket;
    private final Set<AdminExchange> running = ConcurrentHashMap.newKeySet();

    public AdminClient(Path socket) {
        this.socket = socket;
    }

    /** @throws CommandException if the member is not running, or answered with an expected failure */
    public <R> R get(AdminRoute<Void, R> route) {
        return get(route.path(), route.reply());
    }

    /** As {@link #get(AdminRoute)}, for reports that may take longer. */
    public <R> R get(AdminRoute<Void, R> route, Duration limit) {
        return call("GET", route.path(), new byte[0], route.reply(), limit);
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
        return call("GET", path, new byte[0], type, ANSWER);
    }

    public <T> T post(String path, Object body, Class<T> type) {
        return post(path, body, type, ANSWER);
    }

    /** As {@link #post(String, Object, Class)}, for commands that may take longer. */
    public <T> T post(String path, Object body, Class<T> type, Duration limit) {
        return call("POST", path, AdminJson.bytes(body), type, limit);
    }

    private <T> T call(String method, String path, byte[] body, Class<T> type, Duration limit) {
        AdminExchange.Reply reply = exchange(method, path, body, limit);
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
                "the member answered " + path + " with " + reply.status() + ": "
                        + new String(reply.body(), StandardCharsets.UTF_8));
    }

    private static <T> T read(String path, AdminExchange.Reply reply, Class<T> type) {
        try {
            return AdminJson.read(reply.body(), type);
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    MessageCode.UNEXPECTED, "cannot read the member's answer to " + path + ": " + e.getMessage(), e);
        }
    }

    private SocketChannel connect() {
        try {
            return AdminTransport.connect(socket);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.MEMBER_NOT_RUNNING, "no process is listening on " + socket + ": " + e.getMessage(), e);
        }
    }

    private AdminExchange.Reply exchange(String method, String path, byte[] body, Duration limit) {
        try (SocketChannel channel = connect();
                AdminExchange exchange = new AdminExchange(channel, limit)) {
            running.add(exchange);
            try {
                return exchange.run(method, path, body);
            } finally {
                running.remove(exchange);
            }
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.OUTCOME_UNKNOWN, "the member closed the connection: " + PlainCause.of(e), e);
        } catch (TimeoutException e) {
            throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "no answer within " + limit.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "interrupted", e);
        }
    }

    /** Ends the calls that still wait on other threads. */
    @Override
    public void close() {
        try {
            for (AdminExchange exchange : running) {
                exchange.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
