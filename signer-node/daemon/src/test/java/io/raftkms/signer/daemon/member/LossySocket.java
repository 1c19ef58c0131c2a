package io.raftkms.signer.daemon.member;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Stands in for a member's socket, and loses the reply to one request after the member has carried it out. */
final class LossySocket implements AutoCloseable {
    private final Path socket;
    private final Path moved;
    private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger untilLoss;

    /** @param number of the request, from 1 */
    LossySocket(Path socket, int number) throws IOException {
        this.socket = socket;
        this.moved = Files.move(socket, socket.resolveSibling("real.sock"));
        this.untilLoss = new AtomicInteger(number);
        server.bind(UnixDomainSocketAddress.of(socket));
        threads.execute(this::accept);
    }

    boolean hasLostAReply() {
        return untilLoss.get() <= 0;
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel command = server.accept();
                SocketChannel member = SocketChannel.open(UnixDomainSocketAddress.of(moved));
                threads.execute(() -> copy(command, member));
                threads.execute(() -> copy(member, command));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void copy(SocketChannel from, SocketChannel to) {
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        try (from;
                to) {
            while (from.read(buffer.clear()) > 0) {
                boolean reply = StandardCharsets.ISO_8859_1
                        .decode(buffer.flip().duplicate())
                        .toString()
                        .startsWith("HTTP/");
                if (reply && untilLoss.decrementAndGet() == 0) {
                    return;
                }
                to.write(buffer);
            }
        } catch (IOException closed) {
            // The other direction has ended the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
        Files.move(moved, socket, StandardCopyOption.REPLACE_EXISTING);
    }
}
