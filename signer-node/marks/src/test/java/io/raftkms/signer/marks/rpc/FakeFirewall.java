package io.raftkms.signer.marks.rpc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Passes connections on to a loopback port, and can forget them without telling either end. */
public final class FakeFirewall implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger restarts = new AtomicInteger();

    public FakeFirewall(URI target) throws IOException {
        threads.execute(() -> accept(target.getPort()));
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    /** From now on, the bytes of all present connections are dropped. */
    public void forgetsConnections() {
        restarts.incrementAndGet();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }

    private void accept(int port) {
        try {
            while (!listener.isClosed()) {
                Socket caller = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                sockets.addAll(List.of(caller, server));
                int known = restarts.get();
                threads.execute(() -> pass(caller, server, known));
                threads.execute(() -> pass(server, caller, known));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void pass(Socket from, Socket to, int known) {
        byte[] bytes = new byte[8192];
        try {
            to.setTcpNoDelay(true);
            for (int n = from.getInputStream().read(bytes);
                    n >= 0;
                    n = from.getInputStream().read(bytes)) {
                if (restarts.get() == known) {
                    to.getOutputStream().write(bytes, 0, n);
                }
            }
            if (restarts.get() == known) {
                to.close();
            }
        } catch (IOException closed) {
            // One end has left.
        }
    }
}
