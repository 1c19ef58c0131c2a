package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.daemon.admin.AdminServer;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A relay's HTTP port and admin socket. The port is part of the relay's name, so it is chosen at once. The server starts
 * later, because it takes long to load, and the nodes come first.
 */
@NullMarked
final class RelayAdmin implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RelayProcess.class);
    /** Linux has the name here. Asking Java for it can wait for a name server. */
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private final RelayConfiguration configuration;
    private final Function<Vertx, AdminServer> servers;
    private final String hostName = hostName();
    private Optional<Vertx> vertx = Optional.empty();
    private Optional<AdminServer> server = Optional.empty();
    private volatile int port;

    RelayAdmin(RelayConfiguration configuration, Function<Vertx, AdminServer> servers) {
        this.configuration = configuration;
        this.servers = servers;
    }

    /**
     * @param inherited the port that a predecessor still holds
     * @throws CommandException if the configured address cannot be used
     */
    void choosePort(OptionalInt inherited) {
        int wanted = configuration.http().port();
        if (inherited.isPresent() && (wanted == 0 || wanted == inherited.getAsInt())) {
            probe(0);
            port = inherited.getAsInt();
        } else {
            port = AdminServer.onFreePort(
                    configuration.http(),
                    configuration.isHttpChosen(),
                    "http in [relay]",
                    next -> next == 0 && inherited.isPresent() ? inherited.getAsInt() : probe(next));
        }
    }

    private int probe(int wanted) {
        String host = configuration.http().host();
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(host, wanted));
            return socket.getLocalPort();
        } catch (IOException e) {
            throw AdminServer.unusable(host, wanted, e);
        }
    }

    int port() {
        return port;
    }

    /** No other process has this host name and this HTTP port, so they tell the copies of a relay apart. */
    String instance() {
        return hostName + ":" + port;
    }

    /** Runs the server once on another port, so that {@link #listen} is quick and is known to work. */
    synchronized void rehearse() {
        try (AdminServer trial = newServer()) {
            trial.listenHttp(configuration.http().host(), 0);
        }
    }

    /** The relay already serves its nodes, so it does not exit if another process has taken the port by now. */
    synchronized void listen() {
        AdminServer opened = newServer();
        server = Optional.of(opened);
        port = opened.listenHttp(new SocketAddressText(configuration.http().host(), port), false, "http in [relay]");
        try {
            opened.listenSocket(configuration.socket());
        } catch (CommandException e) {
            // The home may be read-only, or another copy may run from it.
            LOG.warn(
                    Remedy.named("reload") + " and doctor cannot reach this relay, but SIGHUP reloads it: {}",
                    e.getMessage());
        }
    }

    private AdminServer newServer() {
        vertx = Optional.of(vertx.orElseGet(AdminTransport::vertx));
        return servers.apply(vertx.get());
    }

    private static String hostName() {
        try {
            return Files.readString(HOST_NAME).strip();
        } catch (IOException _) {
            return "localhost";
        }
    }

    @Override
    public synchronized void close() {
        server.ifPresent(AdminServer::close);
        // A relay that has moved opens the same ports again at once.
        vertx.ifPresent(open -> open.close()
                .toCompletionStage()
                .toCompletableFuture()
                .exceptionally(_ -> null)
                .completeOnTimeout(null, 2, TimeUnit.SECONDS)
                .join());
    }
}
