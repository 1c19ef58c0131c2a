package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Stands on 127.0.0.1 in front of a member that listens on {@link #BEHIND}. A port is closed until it is opened. */
final class Firewall implements AutoCloseable {
    static final String BEHIND = "127.0.0.3";

    private final Map<Integer, ServerSocket> ports = new ConcurrentHashMap<>();
    private final List<Socket> connections = new CopyOnWriteArrayList<>();
    private volatile int largest = Integer.MAX_VALUE;
    private volatile Map<Integer, Integer> targets = Map.of();

    void open(int port) throws IOException {
        ServerSocket server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress("127.0.0.1", port));
        ports.put(port, server);
        DaemonThreads.start("firewall", () -> {
            while (!server.isClosed()) {
                accept(server, port);
            }
        });
    }

    /** A larger piece stalls its connection, as TCP does when it repeats a packet that is always lost. */
    void passAtMost(int bytes) {
        largest = bytes;
        reset();
    }

    /** Leads these ports to other ports. */
    void redirect(Map<Integer, Integer> to) {
        targets = to;
        reset();
    }

    private void accept(ServerSocket server, int port) {
        Socket caller;
        try {
            caller = server.accept();
        } catch (IOException closed) {
            return;
        }
        connections.add(caller);
        try {
            Socket member = new Socket(BEHIND, targets.getOrDefault(port, port));
            connections.add(member);
            DaemonThreads.start("firewall", () -> copy(caller, member));
            DaemonThreads.start("firewall", () -> copy(member, caller));
        } catch (IOException nobodyListens) {
            close(caller);
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] piece = new byte[65_536];
        boolean stalled = false;
        try {
            to.setTcpNoDelay(true);
            for (int length; (length = from.getInputStream().read(piece)) >= 0; ) {
                stalled |= length > largest;
                if (!stalled) {
                    to.getOutputStream().write(piece, 0, length);
                }
            }
        } catch (IOException ended) {
            // Either end may leave at any time.
        }
        close(from);
        close(to);
    }

    private void reset() {
        connections.forEach(Firewall::close);
        connections.removeIf(Socket::isClosed);
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        ports.values().forEach(Firewall::close);
        reset();
    }
}
