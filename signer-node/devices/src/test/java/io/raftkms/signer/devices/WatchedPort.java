package io.raftkms.signer.devices;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Forwards connections to a fake service on this host, and notices when the client closes them. */
public final class WatchedPort implements AutoCloseable {
    /** Below the 30 s after which Java's client closes an idle connection by itself. */
    private static final int PATIENCE_SECONDS = 20;

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    private final List<Future<?>> connections = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<Void> swallowed = new CompletableFuture<>();
    private final URI service;
    private volatile boolean hanging;

    public WatchedPort(URI service) throws IOException {
        this.service = service;
        Future<?> _ = threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                FutureTask<Void> connection = new FutureTask<>(() -> forward(client), null);
                connections.add(connection);
                threads.execute(connection);
            }
        });
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    private void forward(Socket client) {
        try (client;
                Socket server = new Socket(service.getHost(), service.getPort())) {
            Future<?> _ = threads.submit(() -> server.getInputStream().transferTo(client.getOutputStream()));
            byte[] bytes = new byte[4096];
            for (int length; (length = client.getInputStream().read(bytes)) >= 0; ) {
                if (hanging) {
                    swallowed.complete(null);
                } else {
                    server.getOutputStream().write(bytes, 0, length);
                }
            }
        } catch (IOException _) {
            // A reset ends the connection too.
        }
    }

    /** No request reaches the service from now on. */
    public void hang() {
        hanging = true;
    }

    /** Starts the call on another thread, and returns when its request hangs. */
    public <T> Future<T> hang(Callable<T> call) throws Exception {
        hang();
        Future<T> result = threads.submit(call);
        swallowed.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return result;
    }

    /** Fails unless the client has connected, and soon closes all its connections. */
    public void assertClosedByClient() {
        assertThat(connections)
                .isNotEmpty()
                .allSatisfy(connection -> assertThat(connection).succeedsWithin(PATIENCE_SECONDS, TimeUnit.SECONDS));
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
