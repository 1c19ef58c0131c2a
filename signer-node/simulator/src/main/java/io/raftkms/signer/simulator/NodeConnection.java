package io.raftkms.signer.simulator;

import io.raftkms.protocol.secretconnection.EphemeralKey;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.SecretConnection;
import io.raftkms.protocol.secretconnection.SecretConnection.Inbound;
import io.raftkms.protocol.secretconnection.SecretConnectionException;
import io.raftkms.signer.simulator.SimulatedValidator.BadReplyException;
import io.raftkms.signer.simulator.SimulatedValidator.ConnectionTap;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/** A connection from a signer after the handshake: a stream of length-prefixed messages in both directions. */
final class NodeConnection implements Closeable {
    private static final byte[] NOTHING = {};
    private static final int CONTINUED = 0x80;
    private static final int MAX_PREFIX_BYTES = 10;

    private final long number;
    private final Wire wire;
    private final Duration limit;
    private final Optional<SecretConnection> secret;
    private ConnectionTap tap = ConnectionTap.NONE;
    private byte[] unread = NOTHING;

    private NodeConnection(long number, Wire wire, Duration limit, Optional<SecretConnection> secret) {
        this.number = number;
        this.wire = wire;
        this.limit = limit;
        this.secret = secret;
    }

    static NodeConnection plain(long number, Wire wire, Duration limit) {
        return new NodeConnection(number, wire, limit, Optional.empty());
    }

    static NodeConnection secret(long number, Wire wire, Duration limit, IdentityKey identity, SecureRandom random)
            throws IOException {
        SecretConnection secret = new SecretConnection(identity, EphemeralKey.generate(random));
        NodeConnection connection = new NodeConnection(number, wire, limit, Optional.of(secret));
        wire.write(secret.open(), limit);
        while (!secret.established()) {
            connection.readMore();
        }
        return connection;
    }

    /** A label such as {@code 3@<node id of the signer>}, or {@code 3} on a unix socket. */
    String label() {
        return secret.filter(SecretConnection::established)
                .map(connection -> number + "@" + connection.peerId())
                .orElse(Long.toString(number));
    }

    /** Lets the tap hear this connection from now on, with what came since the handshake. */
    void setTap(ConnectionTap listener) throws IOException {
        tap = listener;
        tap.signerSays(unread);
    }

    void ask(byte[] message) throws IOException {
        tap.nodeSays(message);
        send(message);
    }

    /** Sends any bytes, unheard. */
    void send(byte[] message) throws IOException {
        wire.write(secret.isPresent() ? secret.get().seal(message) : message, limit);
    }

    /**
     * Receives the body of the next message.
     *
     * @throws BadReplyException if the body is longer than the limit; the rest of the stream cannot be parsed then
     */
    byte[] receive(int maxBytes) throws IOException {
        long length = 0;
        for (int i = 0; ; i++) {
            int next = nextByte();
            length |= (long) (next & ~CONTINUED) << (7 * i);
            if (next < CONTINUED) {
                break;
            }
            if (i + 1 == MAX_PREFIX_BYTES) {
                throw new BadReplyException("length prefix of more than 10 bytes");
            }
        }
        if (length < 0 || length > maxBytes) {
            throw new BadReplyException("message exceeds max size (" + length + " > " + maxBytes + ")");
        }
        while (unread.length < length) {
            readMore();
        }
        byte[] body = Arrays.copyOf(unread, (int) length);
        unread = Arrays.copyOfRange(unread, (int) length, unread.length);
        return body;
    }

    private int nextByte() throws IOException {
        while (unread.length == 0) {
            readMore();
        }
        int next = unread[0] & 0xff;
        unread = Arrays.copyOfRange(unread, 1, unread.length);
        return next;
    }

    private void readMore() throws IOException {
        byte[] received = wire.read(limit);
        byte[] plaintext = received;
        if (secret.isPresent()) {
            Inbound inbound = open(secret.get(), received);
            if (inbound.toSend().length > 0) {
                wire.write(inbound.toSend(), limit);
            }
            plaintext = inbound.plaintext();
        }
        tap.signerSays(plaintext);
        byte[] joined = Arrays.copyOf(unread, unread.length + plaintext.length);
        System.arraycopy(plaintext, 0, joined, unread.length, plaintext.length);
        unread = joined;
    }

    private static Inbound open(SecretConnection secret, byte[] received) throws IOException {
        try {
            return secret.receive(received);
        } catch (SecretConnectionException broken) {
            throw new BadReplyException("secret connection: " + broken.getMessage(), broken);
        }
    }

    /** Whether the signer closes the connection within this time; messages before that are skipped. */
    boolean endsWithin(Duration time) throws IOException {
        long deadline = System.nanoTime() + time.toNanos();
        while (true) {
            try {
                wire.read(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
            } catch (SocketTimeoutException _) {
                return false;
            } catch (IOException _) {
                return true;
            }
        }
    }

    void reset() throws IOException {
        wire.reset();
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }

    /** Closes a connection that is not used any more, whether it is broken or not. */
    void closeQuietly() {
        try {
            close();
        } catch (IOException _) {
            // It is gone in any case.
        }
    }

    /** One accepted socket, tcp or unix, with a deadline on each read and write. */
    static final class Wire implements Closeable {
        private static final int CHUNK_BYTES = 16_384;

        private final SocketChannel channel;
        private final Selector selector;
        private final SelectionKey key;
        private final ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);

        Wire(SocketChannel channel) throws IOException {
            this.channel = channel;
            channel.configureBlocking(false);
            selector = Selector.open();
            key = channel.register(selector, 0);
        }

        /**
         * Reads some bytes, at least one.
         *
         * @throws SocketTimeoutException if none came in time
         * @throws EOFException if the peer closed the connection in the regular way
         * @throws IOException if the peer reset the connection
         */
        byte[] read(Duration limit) throws IOException {
            long deadline = System.nanoTime() + limit.toNanos();
            buffer.clear();
            int count = channel.read(buffer);
            while (count == 0) {
                await(SelectionKey.OP_READ, deadline);
                count = channel.read(buffer);
            }
            if (count < 0) {
                throw new EOFException("the signer closed the connection");
            }
            return Arrays.copyOf(buffer.array(), count);
        }

        /** Writes all bytes. The deadline starts again whenever the socket has taken a part of them. */
        void write(byte[] bytes, Duration limit) throws IOException {
            ByteBuffer rest = ByteBuffer.wrap(bytes);
            long deadline = System.nanoTime() + limit.toNanos();
            while (rest.hasRemaining()) {
                if (channel.write(rest) == 0) {
                    await(SelectionKey.OP_WRITE, deadline);
                } else {
                    deadline = System.nanoTime() + limit.toNanos();
                }
            }
        }

        private void await(int operation, long deadline) throws IOException {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                throw new SocketTimeoutException("i/o timeout");
            }
            try {
                key.interestOps(operation);
                selector.select(Duration.ofNanos(left).toMillis() + 1);
            } catch (ClosedSelectorException | java.nio.channels.CancelledKeyException closed) {
                throw new IOException("connection closed locally", closed);
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IOException("interrupted");
            }
        }

        /** Ends the connection by RST. A unix socket has no RST, so it is just closed. */
        void reset() throws IOException {
            if (channel.supportedOptions().contains(StandardSocketOptions.SO_LINGER)) {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
            close();
        }

        /** Ends the connection by FIN. */
        @Override
        public void close() throws IOException {
            channel.close();
            selector.close(); // the socket is released only by this
        }
    }
}
