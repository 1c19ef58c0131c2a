package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.signer.simulator.NodeConnection.Wire;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import io.raftkms.signer.simulator.SimulatedValidator.AbandonedHandshake;
import io.raftkms.signer.simulator.SimulatedValidator.BadReplyException;
import io.raftkms.signer.simulator.SimulatedValidator.ConnectionTap;
import io.raftkms.signer.simulator.SimulatedValidator.Reply;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The node's side of the remote signer protocol, with the peculiarities of CometBFT's signer listener endpoint. It has
 * at most one connection, on which requests and pings take turns.
 *
 * <pre>
 * what happens                                    the connection
 * no reply or no room to write in time, RST       dropped; the next exchange asks for another and waits for it
 * the end of the stream (FIN)                     kept, until a write fails
 * a reply that cannot be read                     kept
 * any of these to a ping, or no connection        dropped, and another is accepted at once
 * </pre>
 *
 * If several threads wait for their turn, Go gives it to any of them, and this class to the first.
 */
final class SignerEndpoint implements Closeable {
    private final NodeSettings settings;
    private final NodeTimings timings;
    private final SecureRandom random;
    private final Supplier<ConnectionTap> taps;
    private final IdentityKey identity;
    private final AcceptLoop door;
    private final Ticks ticks;
    private final Thread pingLoop;
    /** Held by the thread that talks to the signer. */
    private final ReentrantLock turn = new ReentrantLock(true);

    private final AtomicLong numbers = new AtomicLong();
    private final AtomicInteger failedHandshakes = new AtomicInteger();
    private final Queue<AbandonedHandshake> sabotage = new ArrayDeque<>();

    private volatile NodeConnection connection;
    private boolean flushErrorSwallowed;

    /**
     * Listens, but accepts nobody yet.
     *
     * @param taps gives each connection its tap, after the handshake
     */
    SignerEndpoint(NodeSettings settings, SecureRandom random, Supplier<ConnectionTap> taps) throws IOException {
        this.settings = settings;
        this.timings = settings.timings();
        this.random = random;
        this.taps = taps;
        identity = IdentityKey.generate(random);
        door = new AcceptLoop(settings, this::greet, () -> connection != null);
        ticks = new Ticks(timings.ping().toNanos(), System.nanoTime());
        pingLoop = new Thread(this::ping, settings.name() + "-ping");
        pingLoop.setDaemon(true);
    }

    /** Starts accepting connections, after a pause in which dialers can park. */
    void start(Duration pause) {
        door.start(pause);
        pingLoop.start();
    }

    SocketAddress address() {
        return door.address();
    }

    int failedHandshakes() {
        return failedHandshakes.get();
    }

    /**
     * Label of the connection that it believes to have, empty if none. It does not notice when an idle connection ends.
     */
    String connection() {
        NodeConnection held = connection;
        return held == null ? "" : held.label();
    }

    /** Abandons the next dialer in this way instead of serving it. */
    void abandonNextHandshake(AbandonedHandshake dial) {
        synchronized (sabotage) {
            sabotage.add(dial);
        }
    }

    Reply exchange(PrivvalRequest request) throws IOException {
        return exchange(Delimited.frame(settings.network().node().encode(request, ByteString.EMPTY)));
    }

    /** Sends a message with its length prefix, and reads the reply. */
    Reply exchange(byte[] message) throws IOException {
        turn.lock();
        try {
            NodeConnection asked = connected();
            try {
                ask(asked, message);
                Reply reply = new Reply(asked.receive(settings.dialect().maxReplyBytes()), asked.label());
                ticks.restart(System.nanoTime());
                return reply;
            } catch (BadReplyException | EOFException kept) {
                throw kept;
            } catch (IOException dropped) {
                drop();
                throw dropped;
            }
        } finally {
            turn.unlock();
        }
    }

    /** Sends any bytes, and reads nothing. */
    void send(byte[] bytes) throws IOException {
        turn.lock();
        try {
            connected().send(bytes);
        } catch (IOException broken) {
            drop();
            throw broken;
        } finally {
            turn.unlock();
        }
    }

    /** Sends any bytes; returns whether the signer closes the connection within the time. */
    boolean endsAfter(byte[] bytes, Duration time) throws IOException {
        turn.lock();
        try {
            NodeConnection asked = connected();
            asked.send(bytes);
            boolean ended = asked.endsWithin(time);
            drop();
            return ended;
        } finally {
            turn.unlock();
        }
    }

    /** Sends any bytes; returns whether the signer replies before the deadline. Then drops the connection. */
    boolean answers(byte[] bytes) throws IOException {
        turn.lock();
        try {
            NodeConnection asked = connected();
            try {
                asked.send(bytes);
                asked.receive(settings.dialect().maxReplyBytes());
                return true;
            } catch (BadReplyException _) {
                return true;
            } catch (IOException _) {
                return false;
            } finally {
                drop();
            }
        } finally {
            turn.unlock();
        }
    }

    /** Ends the connection by FIN or RST, as a failing node does. */
    void disconnect(boolean reset) throws IOException {
        turn.lock();
        try {
            if (connection != null && reset) {
                connection.reset();
            }
            drop();
        } finally {
            turn.unlock();
        }
    }

    private void ask(NodeConnection asked, byte[] message) throws IOException {
        try {
            asked.ask(message);
        } catch (SocketTimeoutException | BadReplyException notBroken) {
            throw notBroken;
        } catch (IOException broken) {
            if (flushErrorSwallowed || !settings.bufferedWriter()) {
                throw broken;
            }
            flushErrorSwallowed = true;
        }
    }

    private NodeConnection connected() throws IOException {
        if (connection == null) {
            try {
                connection = door.take(timings.accept())
                        .orElseThrow(() -> new SocketTimeoutException("endpoint connection timed out"));
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", stopped);
            }
            flushErrorSwallowed = false;
        }
        return connection;
    }

    private void drop() {
        NodeConnection dropped = connection;
        connection = null;
        if (dropped != null) {
            dropped.closeQuietly();
        }
    }

    private Optional<NodeConnection> greet(SocketChannel accepted) {
        try {
            Wire wire = new Wire(accepted);
            try {
                return greet(wire);
            } catch (IOException failed) {
                wire.close();
                throw failed;
            }
        } catch (IOException _) {
            failedHandshakes.incrementAndGet();
            return Optional.empty();
        }
    }

    private Optional<NodeConnection> greet(Wire wire) throws IOException {
        AbandonedHandshake half = nextSabotage();
        if (half != null) {
            half.perform(wire, random);
            return Optional.empty();
        }
        long number = numbers.incrementAndGet();
        NodeConnection greeted = settings.encrypted()
                ? NodeConnection.secret(number, wire, timings.io(), identity, random)
                : NodeConnection.plain(number, wire, timings.io());
        greeted.setTap(taps.get());
        return Optional.of(greeted);
    }

    private AbandonedHandshake nextSabotage() {
        synchronized (sabotage) {
            return sabotage.poll();
        }
    }

    private void ping() {
        try {
            while (true) {
                for (long left = ticks.take(System.nanoTime()); left > 0; left = ticks.take(System.nanoTime())) {
                    TimeUnit.NANOSECONDS.sleep(left);
                }
                pingOnce();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void pingOnce() throws InterruptedException {
        turn.lockInterruptibly();
        try {
            exchange(new PrivvalRequest.Ping());
        } catch (IOException _) {
            drop();
            door.requestNext();
        } finally {
            turn.unlock();
        }
    }

    /** Ends like a process: closes every socket at once. */
    @Override
    public void close() throws IOException {
        pingLoop.interrupt();
        door.close();
        NodeConnection last = connection;
        if (last != null) {
            last.closeQuietly();
        }
    }

    /**
     * A node's accept loop. Signers wait in the kernel's queue, and the node takes one when it believes that it has none.
     * It never turns a signer away.
     */
    static final class AcceptLoop implements Closeable {
        private final NodeListener listener;
        private final Duration deadline;
        private final AcceptGeneration generation;
        private final Function<SocketChannel, Optional<NodeConnection>> greeting;
        private final BooleanSupplier connected;
        private final BlockingQueue<Boolean> wanted;
        private final SynchronousQueue<NodeConnection> ready = new SynchronousQueue<>();
        private final Thread thread;

        private volatile Duration pause = Duration.ZERO;
        private volatile boolean running = true;

        /**
         * Listens, so that signers can dial, and accepts nobody yet.
         *
         * @param greeting makes a connection of an accepted socket; empty if the handshake fails
         * @param connected whether the node believes that it has a connection
         */
        AcceptLoop(
                NodeSettings settings,
                Function<SocketChannel, Optional<NodeConnection>> greeting,
                BooleanSupplier connected)
                throws IOException {
            deadline = settings.timings().accept();
            generation = settings.generation();
            this.greeting = greeting;
            this.connected = connected;
            // The old loop loses a request that comes during an accept; the others keep one.
            wanted = generation.rearms() ? new ArrayBlockingQueue<>(1) : new SynchronousQueue<>();
            listener = new NodeListener(settings.listen());
            thread = new Thread(this::serve, settings.name() + "-accept");
            thread.setDaemon(true);
        }

        /** Accepts the first connection without being asked for one, after a pause in which dialers can park. */
        void start(Duration firstPause) {
            pause = firstPause;
            thread.start();
        }

        SocketAddress address() {
            return listener.address();
        }

        /** Returns the connection that is ready, or waits for one. */
        Optional<NodeConnection> take(Duration limit) throws InterruptedException {
            NodeConnection there = ready.poll();
            if (there == null) {
                requestNext();
                there = ready.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
            }
            return Optional.ofNullable(there);
        }

        /** Asks for the next signer to be accepted, and kept until it is taken. */
        void requestNext() {
            wanted.offer(Boolean.TRUE);
        }

        private void serve() {
            try {
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
                acceptAndKeep();
                while (running) {
                    wanted.take();
                    if (generation.takesSpare() || !connected.getAsBoolean()) {
                        acceptAndKeep();
                    }
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        private void acceptAndKeep() throws InterruptedException {
            Optional<NodeConnection> accepted = accept();
            if (accepted.isEmpty()) {
                if (generation.rearms()) {
                    requestNext();
                }
                return;
            }
            try {
                ready.put(accepted.get());
            } catch (InterruptedException ended) {
                accepted.get().closeQuietly();
                throw ended;
            }
        }

        private Optional<NodeConnection> accept() {
            try {
                return greeting.apply(listener.accept(deadline));
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        /** Closes the listener and, with it, the connections of all waiting signers. */
        @Override
        public void close() throws IOException {
            running = false;
            thread.interrupt();
            listener.close();
        }
    }

    /**
     * The listening socket of {@code priv_validator_laddr}. Dialers wait in the kernel's queue and are accepted in order.
     */
    static final class NodeListener implements Closeable {
        private static final int BACKLOG = 4096;

        private final SocketAddress address;
        private final ServerSocketChannel channel;
        private final Selector selector;

        NodeListener(SocketAddress listen) throws IOException {
            boolean unix = listen instanceof UnixDomainSocketAddress;
            channel = unix ? ServerSocketChannel.open(StandardProtocolFamily.UNIX) : ServerSocketChannel.open();
            try {
                channel.bind(listen, BACKLOG);
                channel.configureBlocking(false);
                selector = Selector.open();
                channel.register(selector, SelectionKey.OP_ACCEPT);
                address = channel.getLocalAddress();
            } catch (IOException failed) {
                channel.close();
                throw failed;
            }
        }

        /** The address on which it actually listens, with the port that the system chose. */
        SocketAddress address() {
            return address;
        }

        /** @throws SocketTimeoutException if no signer dialed in time */
        SocketChannel accept(Duration limit) throws IOException {
            long deadline = System.nanoTime() + limit.toNanos();
            SocketChannel accepted = channel.accept();
            while (accepted == null) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    throw new SocketTimeoutException("accept timeout");
                }
                try {
                    selector.select(Duration.ofNanos(left).toMillis() + 1);
                    selector.selectedKeys().clear();
                } catch (ClosedSelectorException closed) {
                    throw new IOException("listener closed", closed);
                }
                accepted = channel.accept();
            }
            if (address instanceof InetSocketAddress) {
                accepted.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            return accepted;
        }

        /** The kernel resets the connection of every dialer that was not accepted. */
        @Override
        public void close() throws IOException {
            channel.close();
            selector.close();
            if (address instanceof UnixDomainSocketAddress unix) {
                Files.deleteIfExists(unix.getPath());
            }
        }
    }

    /**
     * Says when pings are due, like a ticker in Go: a caller that is late gets one tick at once, and loses the others that
     * it missed. Thread-safe.
     */
    static final class Ticks {
        private final long intervalNanos;
        private long next;

        /** @param now of a clock that never goes back */
        Ticks(long intervalNanos, long now) {
            this.intervalNanos = intervalNanos;
            next = now + intervalNanos;
        }

        /**
         * Takes a tick.
         *
         * @return zero if one was due; else the nanoseconds until the next
         */
        synchronized long take(long now) {
            if (now < next) {
                return next - now;
            }
            next += intervalNanos * (1 + (now - next) / intervalNanos);
            return 0;
        }

        /** Makes the next tick due one interval from now. */
        synchronized void restart(long now) {
            next = now + intervalNanos;
        }
    }
}
