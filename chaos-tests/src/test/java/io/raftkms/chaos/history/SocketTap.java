package io.raftkms.chaos.history;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Takes the place of a member's admin socket, so that a fault can strike exactly when a command sends a change. */
final class SocketTap implements AutoCloseable {
    private static final Pattern ONLY_READS = Pattern.compile("^POST \\S*/(holders|read|check) |\"dry_run\" *: *true");

    /** The moments of one request. */
    enum Moment {
        BEFORE_REQUEST,
        AFTER_REQUEST,
        /** The command never gets the reply. */
        INSTEAD_OF_REPLY
    }

    private final Path socket;
    private final Path moved;
    private final ServerSocketChannel server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger toPass;
    private final Moment moment;
    private final OutputStream replies;
    private final FutureTask<?> strike;

    /** @param passed how many changes go through before the fault strikes */
    SocketTap(Path socket, int passed, Moment moment, Callable<?> fault) throws IOException {
        this(socket, passed, moment, fault, OutputStream.nullOutputStream());
    }

    /** Copies the member's replies into a stream, and never strikes. */
    static Closeable recording(Path socket, OutputStream replies) throws IOException {
        SocketTap tap = new SocketTap(socket, Integer.MAX_VALUE, Moment.AFTER_REQUEST, () -> null, replies);
        return () -> {
            tap.server.close();
            // A command in a shared JVM may leave its connection open.
            tap.threads.shutdownNow();
            Files.move(tap.moved, socket, StandardCopyOption.REPLACE_EXISTING);
        };
    }

    private SocketTap(Path socket, int passed, Moment moment, Callable<?> fault, OutputStream replies)
            throws IOException {
        this.replies = replies;
        this.socket = socket;
        this.moment = moment;
        toPass = new AtomicInteger(passed);
        strike = new FutureTask<>(fault);
        moved = Files.move(socket, socket.resolveSibling("tapped.sock"));
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        threads.execute(this::accept);
    }

    boolean hasStruck() {
        return strike.isDone();
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel command = server.accept();
                threads.execute(() -> passRequests(command));
            }
        } catch (IOException | RejectedExecutionException closed) {
            // The command has ended.
        }
    }

    private void passRequests(SocketChannel command) {
        try (command;
                SocketChannel member = SocketChannel.open(UnixDomainSocketAddress.of(moved))) {
            AtomicBoolean dropReply = new AtomicBoolean();
            threads.execute(() -> passReplies(member, command, dropReply));
            ByteBuffer piece = ByteBuffer.allocate(1 << 16);
            while (command.read(piece.clear()) >= 0) {
                String text = new String(piece.array(), 0, piece.position(), StandardCharsets.ISO_8859_1);
                boolean hit =
                        text.startsWith("POST ") && !ONLY_READS.matcher(text).find() && toPass.getAndDecrement() == 0;
                if (hit && moment == Moment.BEFORE_REQUEST) {
                    strike.run();
                }
                dropReply.compareAndSet(false, hit && moment == Moment.INSTEAD_OF_REPLY);
                member.write(piece.flip());
                if (hit && moment == Moment.AFTER_REQUEST) {
                    strike.run();
                }
            }
        } catch (IOException | RejectedExecutionException ended) {
            // Closing both connections tells the other side.
        }
    }

    private void passReplies(SocketChannel member, SocketChannel command, AtomicBoolean dropReply) {
        try (command) {
            ByteBuffer piece = ByteBuffer.allocate(1 << 16);
            while (member.read(piece.clear()) >= 0) {
                if (dropReply.get()) {
                    strike.run();
                    return;
                }
                replies.write(piece.array(), 0, piece.position());
                command.write(piece.flip());
            }
        } catch (IOException ended) {
            // As above.
        }
    }

    @Override
    public void close() throws IOException, InterruptedException, ExecutionException {
        server.close();
        threads.shutdown();
        threads.awaitTermination(Patience.LONG.toSeconds(), TimeUnit.SECONDS);
        Files.move(moved, socket, StandardCopyOption.REPLACE_EXISTING);
        if (strike.isDone()) {
            strike.get();
        }
    }
}
