package io.raftkms.signer.lab.bench;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.UsedPort;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.Dialect;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.config.SocketPath;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.link.ValidatorAddress;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.Observation;
import io.raftkms.signer.simulator.ObservationFile;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that acts as a validator node: it listens, and the signer connects to it. */
public abstract class NodeCommand extends BaseCommand {
    public NodeCommand(Environment environment) {
        super(environment);
    }

    /** Where a node listens, from an option with {@code tcp://HOST:PORT} or {@code unix://PATH}. */
    public final SocketAddress listenAddress(String option, String given) {
        ValidatorAddress address = ValidatorAddress.parse(given, environment.directory())
                .filter(parsed -> !parsed.isNoise())
                .orElseThrow(() -> usage(option + " must be tcp://HOST:PORT or unix://PATH, not " + given));
        return switch (address) {
            case ValidatorAddress.Tcp tcp -> {
                InetSocketAddress resolved = new InetSocketAddress(tcp.host(), tcp.port());
                if (resolved.isUnresolved()) {
                    throw new CommandException(
                            MessageCode.ADDRESS_UNUSABLE,
                            "cannot listen on " + given + ": the host name cannot be resolved");
                }
                yield resolved;
            }
            case ValidatorAddress.Unix unix -> UnixDomainSocketAddress.of(unix.path());
        };
    }

    /**
     * Listens with all nodes, then waits, for as long as a real node would try, until a signer has given its public key
     * to each.
     *
     * @param addresses of the nodes, as the operator wrote them
     */
    public final void awaitSigners(List<SimulatedValidator> nodes, List<String> addresses) throws InterruptedException {
        for (int i = 0; i < nodes.size(); i++) {
            listen(nodes.get(i), addresses.get(i));
        }
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).refreshPublicKey();
            if (nodes.get(i).publicKey() == null) {
                throw new CommandException(
                        MessageCode.NO_LEADER,
                        "no signer reported its key on " + addresses.get(i),
                        "Set this address as the validator node's address in the signer's configuration,"
                                + " then start the signer.");
            }
        }
    }

    private void listen(SimulatedValidator node, String address) {
        try {
            node.listen(Duration.ZERO);
        } catch (IOException e) {
            String why = "cannot listen on " + address + ": " + Text.reason(e);
            throw e instanceof BindException && isTaken(node.address())
                    ? new CommandException(MessageCode.PORT_IN_USE, why, e)
                    : new CommandException(
                            MessageCode.ADDRESS_UNUSABLE,
                            why,
                            "Listen on an address of this machine. For a Unix socket, the directory must"
                                    + " exist, and the path must be at most " + SocketPath.MAX_BYTES + " bytes long.");
        }
        say("waiting for a signer on " + address);
    }

    private static boolean isTaken(SocketAddress address) {
        if (address instanceof UnixDomainSocketAddress unix) {
            return Files.exists(unix.getPath(), LinkOption.NOFOLLOW_LINKS);
        }
        return UsedPort.explainsFailureAt((InetSocketAddress) address);
    }

    /** {@code --node} and {@code --network}. */
    static final class NodeOption {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec command;

        @Option(
                names = "--node",
                paramLabel = "VERSION",
                description = "Simulate a node of this version: v0.34, v0.38, v0.40 or v1 (default: v0.38).")
        private String node;

        @Option(
                names = "--network",
                paramLabel = "NAME",
                description = "Simulate a node of this network. Use the same name as in the `network` setting"
                        + " (default: upstream CometBFT).")
        private String network = Network.stock().name();

        /** Makes the settings those of the chosen kind of node. */
        NodeSettings apply(NodeSettings settings) {
            return settings.withNetwork(network()).withDialect(dialect());
        }

        Network network() {
            List<String> known = Network.all().stream().map(Network::name).toList();
            return Network.named(network)
                    .orElseThrow(() -> new ParameterException(
                            command.commandLine(),
                            "--network must be one of " + String.join(", ", known) + ", not " + network));
        }

        /** Fails if the options name no kind of node, or two. */
        void requireValid() {
            if (!network().equals(Network.stock()) && node != null) {
                throw new ParameterException(
                        command.commandLine(), "--network " + network + " already sets the node version; omit --node");
            }
        }

        /** Fails if these nodes know no vote extensions. */
        void requireExtensions() {
            if (!dialect().readsExtensionSignatures()) {
                throw new ParameterException(
                        command.commandLine(),
                        (node == null ? network().title() : node)
                                + " nodes do not support vote extensions; omit --extensions");
            }
        }

        /** How these nodes read replies. */
        Dialect dialect() {
            if (node == null) {
                return network().node().dialect();
            }
            List<String> known =
                    Stream.of(Dialect.values()).map(Dialect::toString).toList();
            if (!known.contains(node)) {
                throw new ParameterException(
                        command.commandLine(), "--node must be one of " + String.join(", ", known) + ", not " + node);
            }
            return Dialect.values()[known.indexOf(node)];
        }
    }

    /** The file of {@code --observe}. A write that fails ends the command with {@code FILE_NOT_WRITTEN}. */
    static final class ObservationOutput implements Observer, AutoCloseable {
        private final Path path;
        private final ObservationFile file;

        /** @param path null if the option was not given */
        ObservationOutput(Path path) {
            this.path = path;
            try {
                this.file = path == null ? null : new ObservationFile(path);
            } catch (IOException e) {
                throw notWritten(e);
            }
        }

        @Override
        public void observe(Observation observation) {
            try {
                if (file != null) {
                    file.observe(observation);
                }
            } catch (UncheckedIOException e) {
                throw notWritten(e.getCause());
            }
        }

        @Override
        public void close() throws IOException {
            if (file != null) {
                file.close();
            }
        }

        private CommandException notWritten(IOException failure) {
            return new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "--observe: cannot write to " + path + ": " + Text.reason(failure),
                    failure);
        }
    }
}
