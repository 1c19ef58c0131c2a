package io.raftkms.signer.admin.calls;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Sends one HTTP request to an admin socket and reads the whole answer, which always states its length. Java's HTTP client
 * has no Unix sockets, and Vert.x takes longer to start than most commands run.
 */
@NullMarked
final class AdminExchange implements Closeable {
    /** A ledger with a hundred keys has about one MiB. */
    private static final int MAX_ANSWER = 64 * 1024 * 1024;

    private static final int MAX_HEAD = 8 * 1024;
    private static final Pattern HEAD = Pattern.compile(
            "HTTP/1\\.[01] (\\d{3}).*?\r\ncontent-length: *(\\d{1,18})\r\n", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private final SocketChannel channel;
    private final Selector selector;
    private final long deadline;
    private final ByteBuffer received = ByteBuffer.allocate(64 * 1024).limit(0);

    /** @param channel connected and non-blocking; the caller closes it */
    AdminExchange(SocketChannel channel, Duration limit) throws IOException {
        this.channel = channel;
        this.deadline = System.nanoTime() + limit.toNanos();
        this.selector = Selector.open();
    }

    /** A complete answer. */
    record Reply(int status, byte[] body) {}

    Reply run(String method, String path, byte[] body) throws IOException, TimeoutException, InterruptedException {
        String head =
                method + " " + path + " HTTP/1.1\r\nhost: localhost\r\ncontent-length: " + body.length + "\r\n\r\n";
        ByteBuffer[] request = {StandardCharsets.UTF_8.encode(head), ByteBuffer.wrap(body)};
        // A member refuses too large a request before it has read all of it.
        while ((request[0].hasRemaining() || request[1].hasRemaining())
                && await(SelectionKey.OP_WRITE | SelectionKey.OP_READ) == SelectionKey.OP_WRITE) {
            channel.write(request);
        }
        Matcher answer = HEAD.matcher(readHead());
        if (!answer.lookingAt()) {
            throw new IOException("the response has no HTTP status or no length");
        }
        return new Reply(Integer.parseInt(answer.group(1)), readBody(Long.parseLong(answer.group(2))));
    }

    private String readHead() throws IOException, TimeoutException, InterruptedException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            if (head.length() == MAX_HEAD) {
                throw new IOException("the response's header is larger than " + MAX_HEAD + " bytes");
            }
            head.append((char) unread().get());
        }
        return head.toString();
    }

    private byte[] readBody(long length) throws IOException, TimeoutException, InterruptedException {
        if (length > MAX_ANSWER) {
            throw new IOException("the response is larger than " + MAX_ANSWER + " bytes");
        }
        byte[] body = new byte[(int) length];
        int filled = 0;
        while (filled < body.length) {
            int piece = Math.min(unread().remaining(), body.length - filled);
            received.get(body, filled, piece);
            filled += piece;
        }
        return body;
    }

    /** Waits for at least one byte. */
    private ByteBuffer unread() throws IOException, TimeoutException, InterruptedException {
        while (!received.hasRemaining()) {
            await(SelectionKey.OP_READ);
            if (channel.read(received.clear()) < 0) {
                throw new EOFException();
            }
            received.flip();
        }
        return received;
    }

    /** Returns those of the operations that are ready. */
    private int await(int operations) throws IOException, TimeoutException, InterruptedException {
        try {
            SelectionKey key = channel.register(selector, operations);
            selector.selectedKeys().clear();
            long left;
            do {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (left <= 0) {
                    throw new TimeoutException();
                }
            } while (selector.select(left) == 0);
            return key.readyOps();
        } catch (ClosedSelectorException | CancelledKeyException closed) {
            throw new IOException("the request was canceled", closed);
        }
    }

    /** Also ends a {@link #run} on another thread. */
    @Override
    public void close() throws IOException {
        selector.close();
    }
}
