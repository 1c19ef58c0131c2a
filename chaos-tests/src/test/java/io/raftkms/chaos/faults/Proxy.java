package io.raftkms.chaos.faults;

import io.raftkms.chaos.faults.Network.Route;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A proxy in front of one port of a member. The routes between dialler and member decide what gets through, and when.
 */
final class Proxy implements AutoCloseable {
    private static final int CONNECT_MILLIS = 5_000;

    /** The routes of one connection, to the member and back. */
    record Ways(Route there, Route back) {}

    /** Finds the routes of a connection, by who dialled. */
    @FunctionalInterface
    interface Routing {
        Ways of(Socket accepted) throws IOException;
    }

    private final InetSocketAddress target;
    private final Routing routing;
    private final Random random;
    private final InetSocketAddress listen;
    private volatile ServerSocket listener;
    private volatile Thread acceptor;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    /** Whether connections end by FIN while the member is away. */
    private volatile boolean inOrder;

    Proxy(InetSocketAddress listen, InetSocketAddress target, Routing routing, Random random) throws IOException {
        this.target = target;
        this.routing = routing;
        this.random = random;
        ServerSocket bound = bind(listen);
        this.listen = new InetSocketAddress(listen.getAddress(), bound.getLocalPort());
        listener = bound;
        acceptFrom(bound);
    }

    private static ServerSocket bind(InetSocketAddress listen) throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.bind(listen);
        return socket;
    }

    private void acceptFrom(ServerSocket socket) {
        acceptor = new Thread(() -> accept(socket), "proxy-" + listen.getPort());
        acceptor.setDaemon(true);
        acceptor.start();
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                Socket accepted = socket.accept();
                // In a thread of its own: a dial that hangs must not hold up others.
                Thread thread = new Thread(() -> connect(accepted), "proxy-connect");
                thread.setDaemon(true);
                thread.start();
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket accepted) {
        Socket onwards = new Socket();
        open.add(accepted);
        open.add(onwards);
        Runnable reset = () -> {
            end(accepted);
            end(onwards);
        };
        if (listener.isClosed()) {
            // The connection was accepted while the member went away.
            reset.run();
            return;
        }
        try {
            carry(accepted, onwards, routing.of(accepted), reset);
        } catch (IOException unknownDialler) {
            reset.run();
        }
    }

    private void carry(Socket accepted, Socket onwards, Ways ways, Runnable reset) {
        Runnable broken = () -> {
            reset.run();
            ways.there().closed(reset);
        };
        AtomicInteger directions = new AtomicInteger(2);
        Runnable over = () -> {
            if (directions.decrementAndGet() == 0) {
                close(accepted);
                close(onwards);
                ways.there().closed(reset);
            }
        };
        if (!ways.there().opens(reset)) {
            broken.run();
            return;
        }
        try {
            ways.there().awaitPassage();
            accepted.setTcpNoDelay(true);
            onwards.setTcpNoDelay(true);
            onwards.connect(target, CONNECT_MILLIS);
            new Pipe(accepted, onwards, ways.there(), random, over, broken).start("to-" + target.getPort());
            new Pipe(onwards, accepted, ways.back(), random, over, broken).start("from-" + target.getPort());
        } catch (IOException nobodyThere) {
            broken.run();
        } catch (InterruptedException ended) {
            broken.run();
            Thread.currentThread().interrupt();
        }
    }

    private void stopListening() throws IOException {
        listener.close();
        try {
            acceptor.join();
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private void end(Socket socket) {
        if (inOrder) {
            close(socket);
        } else {
            reset(socket);
        }
    }

    /** Ends every connection by RST, and accepts new ones. */
    void resetAll() {
        open.forEach(this::reset);
    }

    void leave(boolean byReset) throws IOException {
        stopListening();
        // Set before the first socket is closed, because a pipe takes that for a broken connection and ends the other
        // socket.
        inOrder = !byReset;
        open.forEach(this::end);
    }

    /** Accepts connections again; harmless if it does already. */
    void comeBack() throws IOException {
        if (listener.isClosed()) {
            inOrder = false;
            listener = bind(listen);
            acceptFrom(listener);
        }
    }

    private void reset(Socket socket) {
        try {
            if (!socket.isClosed()) {
                socket.setSoLinger(true, 0);
            }
        } catch (IOException gone) {
            // The connection is over already, which is all that is wanted.
        }
        close(socket);
    }

    private void close(Socket socket) {
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException gone) {
            // As above.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        resetAll();
    }

    /**
     * One direction of a connection. A reader takes pieces and notes when each is due; a writer passes them on at that
     * time. So a delay costs no throughput, and a full queue slows the sender down, as on a real network.
     */
    static final class Pipe {
        private static final int CHUNK = 16 * 1024;
        private static final int PIECES = 64;
        /** Marks the end of the connection and arrives last. No other piece is empty. */
        private static final Piece END = new Piece(new byte[0], 0);

        @SuppressWarnings("ArrayRecordComponent") // handed from thread to thread, never compared
        private record Piece(byte[] bytes, long due) {}

        private final Socket from;
        private final Socket to;
        private final Route route;
        private final Random random;
        private final BlockingQueue<Piece> underWay = new ArrayBlockingQueue<>(PIECES);
        private final Runnable over;
        private final Runnable broken;
        /**
         * Whether the sender reset the connection. The reset replaces what was under way and takes the same route, so a
         * member that is cut off does not notice it.
         */
        private volatile boolean reset;

        private long lastDue = System.nanoTime();

        /**
         * @param over called when this direction has ended in order
         * @param broken called when the connection is broken, to end both of its sockets
         */
        Pipe(Socket from, Socket to, Route route, Random random, Runnable over, Runnable broken) {
            this.from = from;
            this.to = to;
            this.route = route;
            this.random = random;
            this.over = over;
            this.broken = broken;
        }

        void start(String name) {
            daemon(name + "-in", this::read);
            daemon(name + "-out", this::write);
        }

        private void read() {
            byte[] chunk = new byte[CHUNK];
            try {
                for (int count = from.getInputStream().read(chunk);
                        count >= 0;
                        count = from.getInputStream().read(chunk)) {
                    long due = System.nanoTime() + route.now().nanos(random, count);
                    // Never before an earlier piece, and after everything that a narrow line is still sending.
                    lastDue = Math.max(due, lastDue + sendingNanos(count));
                    underWay.put(new Piece(Arrays.copyOf(chunk, count), lastDue));
                }
                underWay.put(END);
            } catch (IOException ended) {
                reset = true;
                underWay.clear();
                // Only this thread adds pieces, so there is room.
                underWay.add(END);
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        }

        private long sendingNanos(int bytes) {
            long rate = route.now().bytesPerSecond();
            return rate == 0 ? 0 : bytes * TimeUnit.SECONDS.toNanos(1) / rate;
        }

        private void write() {
            try {
                for (Piece piece = underWay.take(); piece.bytes().length > 0; piece = underWay.take()) {
                    long wait = piece.due() - System.nanoTime();
                    if (wait > 0) {
                        TimeUnit.NANOSECONDS.sleep(wait);
                    }
                    route.awaitPassage();
                    to.getOutputStream().write(piece.bytes());
                }
                route.awaitPassage();
                if (reset) {
                    broken.run();
                } else {
                    to.shutdownOutput();
                    over.run();
                }
            } catch (IOException gone) {
                broken.run();
                // A reader that waits for room finds it, and then that its socket is closed.
                underWay.clear();
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        }

        private static void daemon(String name, Runnable work) {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            thread.start();
        }
    }
}
