package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MembersReport;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.home.relay.RelayNodes;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.NetworkChoice;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * All chains as a command found them at its start: those that the cluster defines, and those that are only in the files of
 * members and relays. A command that changes several chains records each with {@link #plan}, so that they cannot conflict.
 */
final class KnownChains {
    /**
     * Away from the ports near 26658. The node of a chain that has not moved yet can listen there, and a relay that dials
     * it would compete with that chain's signer.
     */
    private static final int FIRST_RELAY_PORT = 27_101;

    private final MemberConnection connection;
    private final Configuration file;
    private final DefinitionsReport definitions;
    private final MembersReport status;
    private final KeyTable keys;
    private final Map<String, ChainDefinition> planned = new TreeMap<>();
    /** The chain of each node that a file names, as far as the status and this member's file show them. */
    private final Map<String, String> nodesInFiles = new HashMap<>();

    private final Set<Integer> portsInFiles = new HashSet<>();

    /** Read on first use. */
    private LedgerReport ledger;

    /** Reads the members' keys and links only for these chains, and for the chains that the cluster does not define. */
    KnownChains(ChainClient cluster, Collection<String> ids) {
        this(cluster, cluster.definitions(), cluster.connection().members(ids));
    }

    /** For a command that needs the keys and links of every chain. */
    KnownChains(ChainClient cluster, ClusterReport status) {
        this(cluster, cluster.definitions(), MembersReport.of(status));
    }

    private KnownChains(ChainClient cluster, DefinitionsReport definitions, MembersReport status) {
        this.connection = cluster.connection();
        this.file = cluster.connection().configuration();
        this.definitions = definitions;
        this.status = status;
        this.keys = new KeyTable(status);
        definitions.chains().forEach(chain -> planned.put(chain.id(), chain));
        file.validators()
                .forEach(node -> addDirect(node.chainId(), node.address().toString()));
        status.answering().stream()
                .flatMap(member -> member.facts().links().stream())
                .forEach(link -> addDirect(link.chainId(), link.validator()));
        for (RelayReport relay : status.relays()) {
            relay.links().forEach(link -> addRelayed(relay.name(), link));
        }
    }

    MembersReport status() {
        return status;
    }

    Path file() {
        return file.file();
    }

    /** The members that should have keys, ordered by name. */
    List<ClusterReport.Member> holders() {
        return status.members().stream()
                .filter(ClusterReport.Member::holdsKeys)
                .sorted(Comparator.comparing(ClusterReport.Member::name))
                .toList();
    }

    Path home() {
        return file.home();
    }

    KeyTable keys() {
        return keys;
    }

    /** Whether all members run on one host, so that a loopback address means the same for each. */
    boolean isOnOneHost() {
        return status.members().stream()
                        .map(member -> member.address().replaceFirst(":[0-9]+$", ""))
                        .distinct()
                        .count()
                == 1;
    }

    /** Includes removed chains, and what was planned. */
    Optional<ChainDefinition> definition(String id) {
        return Optional.ofNullable(planned.get(id));
    }

    /** Ordered by id; includes removed chains. */
    Collection<ChainDefinition> definitions() {
        return planned.values();
    }

    /** A member has keys for a removed chain only if its file applies again. The asked member has seen the removal. */
    private boolean hasYielded(ChainDefinition chain) {
        return chain.removed()
                && keys.rows(chain.id()).stream().anyMatch(row -> row.holders().contains(status.self()))
                && status.answering().stream()
                        .filter(member -> member.name().equals(status.self()))
                        .flatMap(member -> member.facts().chains().defined().stream())
                        .noneMatch(defined -> defined.chainId().equals(chain.id()));
    }

    /** Whether a chain with this id is defined and not removed, or is in the file of a member. */
    boolean has(String id) {
        return definition(id).filter(chain -> !chain.removed()).isPresent()
                || !keys.rows(id).isEmpty();
    }

    /** As {@link #definition}, but empty if a removed definition has yielded to the file. */
    Optional<ChainDefinition> inForce(String id) {
        return definition(id).filter(chain -> !hasYielded(chain));
    }

    /** @throws CommandException if a definition would replace the settings in the members' files */
    void requireNotInFiles(String id) {
        boolean onlyInFiles = planned.containsKey(id)
                ? hasYielded(planned.get(id))
                : !file.keysOf(id).isEmpty() || !keys.rows(id).isEmpty();
        if (onlyInFiles) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    id + " is configured in the raftkms.toml of a member",
                    Advice.of(
                            "For a second validator, add its key and node to that file; see "
                                    + ChainChanges.SECOND_VALIDATOR
                                    + ". Otherwise move the chain into the cluster first. On that member, run: ",
                            Remedy.run("chain adopt").with(id)));
        }
    }

    /** @throws CommandException if the change replaces a key, or takes the node of another chain */
    void requireAllowed(ChainDefinition wanted) {
        ChainChanges.requireAllowed(planned.values(), wanted);
        List<String> kept = definition(wanted.id()).map(ChainChanges::nodes).orElse(List.of());
        for (String node : ChainChanges.nodes(wanted)) {
            String owner = nodesInFiles.getOrDefault(node, wanted.id());
            if (!owner.equals(wanted.id()) && !kept.contains(node)) {
                throw ChainChanges.nodeInUse(node, owner);
            }
        }
    }

    /** As {@link #requireAllowed}; later checks then see the chain like this. */
    void plan(ChainDefinition wanted) {
        requireAllowed(wanted);
        planned.put(wanted.id(), wanted);
    }

    /**
     * The port for each relay that is named without one: the port that it dials for this chain now, so that it keeps its
     * link, or else the inherited one, or else a free one. The function throws {@link CommandException} if no single port
     * stands for its links.
     */
    RelayPorts defaultPorts(String id) {
        Iterator<Integer> free = freePorts();
        return (relay, inherited) -> presentPort(relay, id)
                .or(() -> formerPort(relay, id))
                .or(() -> inherited.filter(port -> isFree(relay, port)))
                .orElseGet(free::next);
    }

    private boolean isFree(String relay, int port) {
        String node = ChainChanges.node(relay, port);
        return !nodesInFiles.containsKey(node)
                && planned.values().stream()
                        .noneMatch(chain -> ChainChanges.nodes(chain).contains(node));
    }

    /** No relay gets one of these ports unless the operator names it. */
    void avoidPorts(Collection<Integer> ports) {
        portsInFiles.addAll(ports);
    }

    /** The node of a chain that is added again still listens on its port. */
    private Optional<Integer> formerPort(String relay, String id) {
        List<Integer> ports = definition(id).filter(ChainDefinition::removed).stream()
                .flatMap(chain -> chain.relays().stream())
                .filter(node -> node.relay().equals(relay))
                .map(RelayNode::port)
                .toList();
        return ports.stream()
                .filter(_ -> ports.size() == 1)
                .filter(port -> isFree(relay, port))
                .findFirst();
    }

    private Optional<Integer> presentPort(String relay, String id) {
        List<String> addresses = status.relays().stream()
                .filter(one -> one.name().equals(relay))
                .flatMap(one -> one.links().stream())
                .filter(link -> link.chainId().equals(id))
                .map(LinkFacts::validator)
                .distinct()
                .toList();
        String dials = "relay " + relay + " dials " + String.join(" and ", addresses) + " for " + id;
        if (addresses.stream().anyMatch(address -> loopbackPort(address).isEmpty())) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    dials + ", but a chain definition can contain only a plain TCP port on loopback",
                    "Give a port: --relay " + relay + ":PORT. The relay uses that port only after you have deleted the"
                            + " chain's [[validator]] from its relay.toml.");
        }
        List<Integer> ports = addresses.stream()
                .flatMap(address -> loopbackPort(address).stream())
                .distinct()
                .toList();
        if (ports.size() > 1) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    dials,
                    "Give --relay " + relay + ":PORT for each node that the relay should keep.");
        }
        return ports.stream().findFirst();
    }

    private Optional<Integer> loopbackPort(String address) {
        return ValidatorAddress.parse(address, file.home()).flatMap(RelayNodes::loopbackPort);
    }

    /**
     * Ports that no relay uses, since two relays can share a host. The port of a removed chain is not reused: its node may
     * still run.
     */
    private Iterator<Integer> freePorts() {
        Set<Integer> used = new HashSet<>(portsInFiles);
        planned.values().forEach(chain -> chain.relays().forEach(node -> used.add(node.port())));
        return IntStream.iterate(FIRST_RELAY_PORT, port -> port + 1)
                .filter(port -> !used.contains(port))
                .iterator();
    }

    /** The chain's key in the ledger; empty if it is not enrolled. The status would leave out the key of a removed chain. */
    Optional<KeyReport> enrolled(ChainDefinition chain) {
        if (ledger == null) {
            ledger = connection.ledger();
        }
        return KeyHolders.find(ledger.keys(), chain.key());
    }

    ResolvedChain resolve(ChainDefinition chain) {
        return ResolvedChain.of(file, chain);
    }

    List<NodeSteps.NodeLine> nodeLines(ChainDefinition chain) {
        return new NodeSteps(resolve(chain), enrolled(chain).isPresent()).lines();
    }

    /** The lines for the nodes that a change adds. */
    List<NodeSteps.NodeLine> addedNodeLines(ChainDefinition before, ChainDefinition wanted) {
        // A second node adds a note to the line of the first one, which is not new for that.
        List<NodeSteps.NodeLine> old = nodeLines(before).stream()
                .map(NodeSteps.NodeLine::withoutSharedNote)
                .toList();
        return nodeLines(wanted).stream()
                .filter(line -> !old.contains(line.withoutSharedNote()))
                .toList();
    }

    /** What is allowed in this definition, but will keep the chain from working as the operator expects. */
    List<String> warnings(ChainDefinition chain) {
        List<String> warnings = new ArrayList<>();
        chain.namedNetwork()
                .flatMap(named ->
                        NetworkChoice.doubt(named, chain.id(), chain.key().publicKey()))
                .ifPresent(warnings::add);
        for (RelayNode node : chain.relays()) {
            if (definitions.relay(node.relay()).map(RelayDefinition::removed).orElse(true)) {
                warnings.add(
                        "The cluster has not admitted a relay named " + node.relay() + ". " + howToAdmit(node.relay()));
            }
        }
        status.relays().stream()
                .filter(relay -> !chain.removed() && relay.reachable())
                .filter(relay ->
                        relay.links().stream().anyMatch(link -> link.chainId().equals(chain.id())))
                .map(RelayReport::name)
                .filter(name ->
                        chain.relays().stream().noneMatch(node -> node.relay().equals(name)))
                .distinct()
                .forEach(name -> warnings.add("Relay " + name
                        + " has a link for this chain, but the definition does not list the relay. If the relay's"
                        + " certificate from the CA lists the chain, the relay keeps getting signatures. To close that"
                        + " link, delete the chain's [[validator]] from relay.toml, and reload the relay."));
        if (chain.validators().stream().anyMatch(address -> address.startsWith(ValidatorAddress.NOISE))) {
            warnings.add("A node on noise:// accepts only one identity. Every member needs the same identity"
                    + " key, by default " + ValidatorSettings.DEFAULT_SECRET_KEY + ".");
        }
        if (chain.namedStop().orElse(false) && resolve(chain).rpc().isEmpty()) {
            warnings.add("stop_on_foreign_signature has no effect while the cluster cannot read the chain's RPC.");
        }
        return warnings;
    }

    private String howToAdmit(String relay) {
        if (status.relays().stream().anyMatch(heard -> heard.name().equals(relay))) {
            return "The relay uses a certificate, and serves this chain only after you admit the relay's key. To see"
                    + " the command that admits the key, run `"
                    + Remedy.local("config check").with("relay.toml") + "` on the relay's host.";
        }
        return "Create it on the node's host: "
                + connection.get(AdminRoute.RELAYS).initCommand(relay);
    }

    private void addDirect(String chainId, String address) {
        if (inForce(chainId).isEmpty()) {
            ChainChanges.node(address).ifPresent(node -> nodesInFiles.put(node, chainId));
        }
    }

    /** A relay dials the nodes in its own relay.toml, even if the cluster defines their chain. */
    private void addRelayed(String relay, LinkFacts link) {
        if (ValidatorAddress.parse(link.validator(), file.home()).orElse(null) instanceof ValidatorAddress.Tcp node
                && SocketAddressText.isLoopback(node.host())) {
            portsInFiles.add(node.port());
            if (definition(link.chainId())
                    .map(chain -> chain.relays().isEmpty())
                    .orElse(true)) {
                nodesInFiles.put(ChainChanges.node(relay, node.port()), link.chainId());
            }
        }
    }
}
