package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.names.UsedPort;
import io.raftkms.consensus.storage.DiskFault;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.daemon.status.ClusterView;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin side: commands and reports on a unix socket that only its owner may open, and a read-only part of them over
 * HTTP on loopback. {@link AdminRoutes} lists the routes.
 */
public final class AdminServer implements AutoCloseable {
    private static final Set<PosixFilePermission> PRIVATE_DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final long START_SECONDS = 10;
    private static final long CLOSE_SECONDS = 2;
    private static final int IDLE_SECONDS = 60;
    /** Longer than the slowest command, which is a relay's update. */
    private static final int SOCKET_IDLE_SECONDS = 300;

    private static final int MAX_LINE = 2048;

    private final Vertx vertx;
    private final Supplier<Router> readOnly;
    private final Supplier<Router> all;
    private final List<HttpServer> servers = new ArrayList<>();
    private Optional<Path> socketFile = Optional.empty();

    /**
     * @param vertx stays open when the server is closed
     * @param groups additional routes of the socket
     */
    public static AdminServer of(Vertx vertx, ClusterView view, SignerMetrics metrics, List<RouteGroup> groups) {
        AdminRoutes routes = new AdminRoutes(vertx, view, metrics, groups);
        return new AdminServer(vertx, routes::readOnly, routes::all);
    }

    private AdminServer(Vertx vertx, Supplier<Router> readOnly, Supplier<Router> all) {
        this.vertx = vertx;
        this.readOnly = readOnly;
        this.all = all;
    }

    /** The admin side of a member that cannot start yet: {@code /readyz} and all commands are answered with the reason. */
    public static AdminServer notYet(Vertx vertx, CommandException why) {
        return new AdminServer(vertx, () -> AdminRoutes.notYet(vertx, why), () -> AdminRoutes.notYet(vertx, why));
    }

    /**
     * The admin side of a relay: {@code /healthz}, {@code /readyz} and {@code /metrics}, and its commands on the socket.
     *
     * @param notReady why a vote would not be signed; empty if it would be signed
     */
    public static AdminServer ofRelay(
            Vertx vertx, Supplier<Optional<String>> notReady, Supplier<String> metrics, RouteGroup commands) {
        Supplier<Router> routes = () -> AdminRoutes.health(vertx, notReady, metrics);
        return new AdminServer(vertx, routes, () -> {
            Router router = routes.get();
            commands.addTo(router);
            return router;
        });
    }

    /**
     * Opens the read side. A taken port is an error only if somebody chose it: a process signs without it, too.
     *
     * @param setting where an operator chooses the address
     * @return the port
     */
    public int listenHttp(SocketAddressText listen, boolean chosen, String setting) {
        return onFreePort(listen, chosen, setting, port -> listenHttp(listen.host(), port));
    }

    /** Like {@link #listenHttp(SocketAddressText, boolean, String)}, with another way to bind a port. */
    public static int onFreePort(SocketAddressText listen, boolean chosen, String setting, IntUnaryOperator bind) {
        try {
            return bind.applyAsInt(listen.port());
        } catch (CommandException failed) {
            if (chosen || failed.failures().getFirst().code() != MessageCode.PORT_IN_USE) {
                throw failed;
            }
            int free = bind.applyAsInt(0);
            LOG.warn(
                    "HTTP port {} is in use, so this process uses port {} until it restarts; set {} to choose a port",
                    listen,
                    free,
                    setting);
            return free;
        }
    }

    /**
     * Opens the read side.
     *
     * @return the port
     * @throws CommandException if the port is in use, or this host does not have the address
     */
    public int listenHttp(String host, int port) {
        try {
            return listen(readOnly.get(), SocketAddress.inetSocketAddress(port, host))
                    .actualPort();
        } catch (IOException e) {
            throw unusable(host, port, e);
        }
    }

    /** The failure for an HTTP port that cannot be bound. */
    public static CommandException unusable(String host, int port, IOException cause) {
        boolean inUse = UsedPort.explainsFailureAt(new InetSocketAddress(host, port));
        return new CommandException(
                inUse ? MessageCode.PORT_IN_USE : MessageCode.ADDRESS_UNUSABLE,
                "HTTP port " + host + ":" + port + ": " + cause.getMessage(),
                cause);
    }

    /**
     * Opens the write side: a unix socket that only its owner may open, from its first instant. The umask decides the mode
     * of a newly bound socket, so it is bound in a private directory next to its place, given its mode, and then moved
     * there. Replaces a socket file that no process listens on any more.
     *
     * @throws CommandException if the socket cannot be made, or another process listens on it
     */
    public void listenSocket(Path socket) {
        // deploy/docker/probe finds the socket by this name.
        Path directory = socket.resolveSibling(socket.getFileName() + "~");
        Path bound = directory.resolve("s");
        try {
            requireFree(socket);
            Files.deleteIfExists(bound);
            Files.deleteIfExists(directory);
            try {
                Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(PRIVATE_DIRECTORY));
                bind(bound);
                Files.move(bound, socket, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                // A directory needs a block, but a socket does not. A member that waits for space must still answer.
                if (DiskFault.kind(e) != MessageCode.DISK_FULL
                        || !PRIVATE_DIRECTORY.containsAll(Files.getPosixFilePermissions(socket.getParent()))) {
                    throw e;
                }
                Files.deleteIfExists(directory);
                Files.deleteIfExists(socket);
                bind(socket);
            } finally {
                Files.deleteIfExists(bound);
                Files.deleteIfExists(directory);
            }
            socketFile = Optional.of(socket);
        } catch (IOException e) {
            throw new CommandException(MessageCode.SOCKET_IN_USE, socket + ": " + e.getMessage(), e);
        }
    }

    /** Only the owner may have access to the directory, because the socket gets its mode after it is open. */
    private void bind(Path socket) throws IOException {
        listen(all.get(), SocketAddress.domainSocketAddress(socket.toString()));
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
    }

    private static void requireFree(Path socket) throws IOException {
        if (!Files.isDirectory(socket.getParent())) {
            throw new IOException("there is no directory " + socket.getParent());
        }
        if (!Files.exists(socket, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.readAttributes(socket, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther()) {
            throw new FileAlreadyExistsException("it exists and is not a socket");
        }
        try {
            AdminTransport.requireListener(socket);
        } catch (IOException _) {
            return;
        }
        throw new FileAlreadyExistsException("another process listens on it");
    }

    private HttpServer listen(Router router, SocketAddress address) throws IOException {
        HttpServerOptions options = new HttpServerOptions()
                // The HTTP port has no authentication, and no client needs HTTP/2, so its parser stays out of reach.
                .setHttp2ClearTextEnabled(false)
                .setMaxInitialLineLength(MAX_LINE)
                .setIdleTimeout(address.isDomainSocket() ? SOCKET_IDLE_SECONDS : IDLE_SECONDS);
        HttpServer server = vertx.createHttpServer(options)
                .requestHandler(address.isDomainSocket() ? router : new LocalHostNames(address.host(), router));
        await(server.listen(address), START_SECONDS);
        servers.add(server);
        return server;
    }

    private static void await(Future<?> future, long seconds) throws IOException {
        try {
            future.toCompletionStage().toCompletableFuture().get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("timed out after " + seconds + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Closes both sides and removes the socket file. */
    @Override
    public void close() {
        try {
            if (socketFile.isPresent()) {
                Files.deleteIfExists(socketFile.get());
            }
            for (HttpServer server : servers) {
                await(server.close(), CLOSE_SECONDS);
            }
        } catch (IOException e) {
            LOG.warn("the admin server did not shut down cleanly: {}", e.getMessage());
        }
    }
}
