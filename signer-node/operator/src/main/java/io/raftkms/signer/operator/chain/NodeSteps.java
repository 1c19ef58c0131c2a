package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.operator.homes.KeyFileStep;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What an operator does on a chain's nodes, so that they use the cluster and can no longer use the old signer. */
public final class NodeSteps {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String ANY_ADDRESS = "0.0.0.0";
    private static final String DOUBLE_SIGN_CHECK = "Keep double_sign_check_height = 0 on every node of this validator."
            + " With a greater value,\na node finds the other node's votes, and never starts.";

    /**
     * What a node needs in its config.toml.
     *
     * @param host where the node runs, in words
     * @param line the setting; it has several lines if it belongs to a table
     * @param note how to complete the setting, or to adapt it to a container; null if there is nothing to add
     */
    public record NodeLine(String host, String line, String note) {
        String text() {
            return "In config.toml of the node on " + host + ":\n"
                    + line.indent(2).stripTrailing() + (note == null ? "" : "\n" + note);
        }

        NodeLine withoutSharedNote() {
            return new NodeLine(
                    host,
                    line,
                    note == null ? "" : note.replace(DOUBLE_SIGN_CHECK, "").strip());
        }

        public void print(PrintWriter out) {
            text().lines().forEach(one -> out.println("  " + one));
        }
    }

    private final ResolvedChain chain;
    private final Network network;
    private final boolean coversContainers;

    public NodeSteps(ResolvedChain chain) {
        this(chain, true);
    }

    /** @param coversContainers false if a takeover is still to come, whose steps cover them */
    NodeSteps(ResolvedChain chain, boolean coversContainers) {
        this.chain = chain;
        this.coversContainers = coversContainers;
        this.network = chain.nodeNetwork();
    }

    /** One paragraph for each node, with its setting. Empty if the chain names no node. */
    public List<String> settings() {
        return lines().stream().map(NodeLine::text).toList();
    }

    /** The numbered steps from stopping the node up to, but without, starting it again. */
    public String switchOver(Optional<ChainOrigin> origin) {
        List<String> steps = new ArrayList<>();
        // StopOrder has the reason for this order.
        steps.add(
                lines().size() > 1
                        ? "Stop every node of this chain. Wait until they have exited."
                        : "Stop the node. Wait until it has exited.");
        steps.add(signerStep(origin));
        steps.add(KeyFileStep.of(network, chain.id()));
        List<String> settings = settings();
        steps.addAll(
                settings.isEmpty()
                        ? List.of("In the node's config.toml, set " + network.signerSettingName()
                                + " to the address that its relay dials.")
                        : settings);
        if (chain.nodes().stream()
                .anyMatch(node -> node.address() instanceof ValidatorAddress.Tcp tcp && !tcp.isNoise())) {
            steps.add(
                    "In the node's firewall, allow only the members to reach that port. A port that Docker publishes bypasses ufw.");
        }
        // A node that the signer cannot reach exits at every start, and the old signer is stopped by then.
        return "Read all steps before you stop anything. If the node already has the setting below for its old signer, leave the"
                + " node running, and stop only that signer.\n"
                + IntStream.range(0, steps.size())
                        .mapToObj(i -> (i + 1) + ". " + steps.get(i).replace("\n", "\n   "))
                        .collect(Collectors.joining("\n"));
    }

    /** Horcrux's configuration has no chain ids. It signs for every chain whose key file it has, or has had since its start. */
    String signerStep(Optional<ChainOrigin> origin) {
        Optional<String> horcruxKey = origin.map(ChainOrigin::horcruxKey);
        if (horcruxKey.isPresent()) {
            String home = origin.get().horcruxHome();
            return "On every cosigner of Horcrux, move the shard out of its home: " + horcruxKey.get()
                    + "\nHorcrux signs for every chain whose shard it has. Also delete the nodes of " + chain.id()
                    + " from its config.yaml.\nThen restart Horcrux, because it keeps the shard in memory. If no chain is"
                    + " left, stop and disable it instead.\nThen run this on that cosigner's host"
                    + (home == null ? ", with the home of Horcrux: " : ": ")
                    + HorcruxCosigners.leaveCommand(chain.id(), home)
                    + "\nIf another signer has replaced Horcrux since, stop and disable that signer.";
        }
        return "If the node uses a remote signer, stop that signer now. Disable its service, so that a reboot cannot"
                + " bring it back. If it signs for other chains too, instead comment " + chain.id()
                + " out in its configuration, and restart it."
                + (origin.isPresent() ? "" : " For Horcrux, move the chain's shard away from every cosigner first.");
    }

    public List<NodeLine> lines() {
        return Stream.concat(
                        chain.relays().stream().map(this::line),
                        chain.nodes().stream().map(this::line))
                .toList();
    }

    private NodeLine line(RelayNode node) {
        String relay = "relay " + node.relay();
        String rpc = node.rpcPort() == RelayNode.NO_RPC
                ? ""
                : "\nDo the same for its RPC, which the relay reads on " + LOOPBACK + ":" + node.rpcPort() + ".";
        return line(
                "the host of " + relay,
                "tcp://" + new SocketAddressText(LOOPBACK, node.port()),
                identityNote(relay, ValidatorSettings.DEFAULT_SECRET_KEY),
                coversContainers ? containerNote(LOOPBACK, node.port()) + rpc : null);
    }

    /** A published port does not lead to the container's loopback. Without an address, Docker publishes it to everyone. */
    private static String containerNote(String host, int port) {
        return "If the node runs in a container without host networking, write " + ANY_ADDRESS + " instead of " + host
                + ",\nand publish the port on " + host + " only: -p " + new SocketAddressText(host, port) + ":" + port;
    }

    private NodeLine line(ValidatorSettings node) {
        return switch (node.address()) {
            case ValidatorAddress.Unix socket -> line("this member's host", socket.toString());
            case ValidatorAddress.Tcp tcp -> tcpLine(node, tcp);
        };
    }

    private NodeLine tcpLine(ValidatorSettings node, ValidatorAddress.Tcp tcp) {
        String listens = tcp.listenAddress().host();
        String container = !coversContainers || listens.equals(ANY_ADDRESS) ? null : containerNote(listens, tcp.port());
        if (!tcp.isNoise()) {
            return line(
                    tcp.host(),
                    "tcp://" + tcp.listenAddress(),
                    identityNote("each member", node.secretKey()),
                    container);
        }
        Optional<String> signer = NoiseIdentities.peerId(node.secretKey()).map(Object::toString);
        return line(
                tcp.host(),
                ValidatorAddress.NOISE + signer.orElse("PEER_ID") + "@" + tcp.listenAddress(),
                signer.isPresent()
                        ? null
                        : "Replace PEER_ID with the peer id of " + node.secretKey() + ", which cannot be read now.",
                container);
    }

    /** @param notes each may be null */
    private NodeLine line(String host, String address, String... notes) {
        boolean several = chain.relays().size() + chain.nodes().size() > 1;
        String note = Stream.concat(Stream.of(notes), Stream.ofNullable(several ? DOUBLE_SIGN_CHECK : null))
                .filter(Objects::nonNull)
                .collect(Collectors.joining("\n"));
        return new NodeLine(
                host, String.join("\n", network.signerSetting(chain.id(), address)), note.isEmpty() ? null : note);
    }

    private String identityNote(String signer, Path identity) {
        return network.signerList()
                .map(list -> "In the same table, set " + list + " to a list with only the public_key_hex of " + signer
                        + ". To see that value, run this in its home: "
                        + Remedy.local("softsign show").with("--json", identity))
                .orElse(null);
    }
}
