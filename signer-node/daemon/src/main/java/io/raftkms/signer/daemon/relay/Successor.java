package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.raftkms.signer.home.relay.UpdateFile;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The new process's side of {@link RelayUpdate}. Its connections wait in the nodes' accept queues, and each node takes its
 * connection when the old process leaves. The process is ready when it reaches everything that the old process reaches,
 * so a member or node that is down does not prevent an update.
 */
@NullMarked
public final class Successor {
    private static final Logger LOG = LoggerFactory.getLogger(Successor.class);
    private static final Duration CONNECT = Duration.ofSeconds(30);
    private static final Set<String> CONNECTED = Set.of(LinkState.PARKED.text(), LinkState.ADMITTED.text());

    private final UpdateFile file;

    private Successor(UpdateFile file) {
        this.file = file;
    }

    /** Empty unless a relay has started this process for an update. */
    public static Optional<Successor> ofProcess(Map<String, String> variables) throws IOException {
        String path = variables.get(UpdateFile.VARIABLE);
        return path == null ? Optional.empty() : Optional.of(new Successor(new UpdateFile(Path.of(path))));
    }

    /** The HTTP port that becomes free when the old process exits. */
    public int inheritedPort() throws IOException {
        return Integer.parseInt(
                file.read(UpdateFile.PORT).orElseThrow(() -> new IOException("the update was abandoned")));
    }

    /** Tells the old process why this process exits. */
    public void report(String obstacle) throws IOException {
        file.write(UpdateFile.OBSTACLE, obstacle);
    }

    /**
     * Blocks until the old process has exited, and this process has its ports.
     *
     * @throws CommandException if this process does not become ready
     */
    public void takeOver(RelayProcess relay, Path socket) throws IOException {
        Poller.Wait wait = Poller.SYSTEM.start(CONNECT);
        try (AdminClient old = new AdminClient(socket)) {
            for (Optional<String> why = whyNotReady(old, relay); why.isPresent(); why = whyNotReady(old, relay)) {
                if (!wait.again()) {
                    throw new CommandException(MessageCode.RELAY_UPDATE_FAILED, why.get());
                }
            }
        }
        file.write(UpdateFile.READY, ProcessHandle.current().pid());
        file.lock();
        relay.listen();
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("cannot delete the file of the update: {}", PlainCause.of(e));
        }
    }

    private static Optional<String> whyNotReady(AdminClient old, RelayProcess relay) {
        try {
            return whyNotReady(old.get(RelayRoute.STATE), relay.state());
        } catch (CommandException failed) {
            // If the old process has crashed, the nodes have only this one.
            return failed.failures().getFirst().code() == MessageCode.MEMBER_NOT_RUNNING
                    ? Optional.empty()
                    : Optional.of("it cannot ask the running relay: " + failed.getMessage());
        }
    }

    static Optional<String> whyNotReady(RelayState old, RelayState own) {
        Stream<String> obstacles = own.obstacles().stream()
                .filter(one -> one.reason().equals(ReasonCode.MEMBERS_UNREACHABLE.word())
                        || (old.obstacles().stream().noneMatch(known -> Objects.equals(known.chainId(), one.chainId()))
                                && old.members().stream().anyMatch(member -> member.name() != null)))
                .map(RelayState.Obstacle::cause);
        Stream<String> members = old.members().stream()
                .map(RelayState.Member::name)
                .filter(name -> name != null && own.members().stream().noneMatch(one -> name.equals(one.name())))
                .map(name -> "it does not reach member " + name);
        Stream<String> nodes = old.nodes().stream()
                .filter(node -> CONNECTED.contains(node.state()))
                .flatMap(node -> whyNotConnected(node, own).stream());
        return Stream.concat(obstacles, Stream.concat(members, nodes)).findFirst();
    }

    private static Optional<String> whyNotConnected(RelayState.Node served, RelayState own) {
        String node = "the node of " + served.chainId() + " at " + served.address();
        Optional<RelayState.Node> link = own.nodes().stream()
                .filter(one ->
                        one.chainId().equals(served.chainId()) && one.address().equals(served.address()))
                .findFirst();
        if (link.isEmpty()) {
            return Optional.of("it has no link to " + node
                    + ". If you have removed that node from relay.toml, first run " + Remedy.named("reload"));
        }
        return link.filter(one -> !CONNECTED.contains(one.state()))
                .map(one -> "it is not connected to " + node + ": "
                        + Objects.requireNonNullElse(one.lastError(), one.state()));
    }
}
