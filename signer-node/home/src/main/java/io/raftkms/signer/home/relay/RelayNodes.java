package io.raftkms.signer.home.relay;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.signing.link.RelayedRequests;
import io.raftkms.signer.signing.link.ValidatorAddress;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The nodes that a relay dials, from its file and from what the cluster has told it. The first matching row applies to
 * a chain.
 *
 * <pre>
 * chain                                                   dialled
 * not defined for this relay, and in its certificate      its tables in relay.toml
 * not defined for this relay                              nothing; reported
 * prepared or removed                                     nothing
 * its definition has no port for this relay               its tables
 * it has a table with a mistake, or with an address that  its tables without a mistake. Who chose a unix socket does not
 *   no definition can name (unix, noise, another host)      want a port that every local user can open
 * any other                                               the definition's ports on loopback
 * </pre>
 *
 * <p>A table with a defined port still gives that link its settings. The lower {@code max_height} of table and definition
 * applies.
 *
 * @param unserved why a chain, or one of its nodes, is not dialled although it should be
 * @param mistakes in relay.toml, each with its place
 */
public record RelayNodes(List<ValidatorSettings> nodes, Map<String, Reason> unserved, List<Failure> mistakes) {
    public static final RelayNodes NOTHING = new RelayNodes(List.of(), Map.of(), List.of());

    private static final String LOOPBACK = "127.0.0.1";
    /** {@code ProtectHome} and {@code PrivateTmp} of raftkms-relay.service. */
    private static final List<String> HIDDEN = List.of("/home", "/root", "/run/user", "/tmp", "/var/tmp");

    /** The plan with which a relay would start now. */
    public static RelayNodes atStart(RelayConfiguration configuration, RelayIdentity identity) {
        return of(configuration, identity, SavedChains.of(configuration).read());
    }

    public static RelayNodes of(RelayConfiguration configuration, RelayIdentity identity, List<RelayChain> defined) {
        Map<String, List<ValidatorSettings>> tables = new LinkedHashMap<>();
        configuration
                .validators()
                .forEach(node -> tables.computeIfAbsent(node.chainId(), _ -> new ArrayList<>())
                        .add(node));
        Map<String, RelayChain> byId = new LinkedHashMap<>();
        defined.forEach(chain -> byId.put(chain.id(), chain));

        Map<String, Reason> unserved = new LinkedHashMap<>();
        List<ValidatorSettings> wanted = new ArrayList<>();
        Stream.concat(tables.keySet().stream(), byId.keySet().stream())
                .distinct()
                .forEach(id -> {
                    RelayChain chain = byId.get(id);
                    List<ValidatorSettings> own = tables.getOrDefault(id, List.of());
                    if (chain == null && identity.chains().contains(id)) {
                        wanted.addAll(own);
                    } else if (chain == null) {
                        unserved.put(id, RelayedRequests.notAllowed(identity, id));
                    } else if (chain.active()) {
                        nodesOf(chain, own, configuration).forEach(node -> wanted.add(defined(node, chain)));
                    }
                });

        // A node exits if a signer of another chain answers it. A table knows better whose port it is.
        Map<Integer, String> owners = new HashMap<>();
        Predicate<ValidatorSettings> inFile = node -> tables.getOrDefault(node.chainId(), List.of()).stream()
                .anyMatch(table -> table.address().equals(node.address()));
        wanted.stream()
                .filter(inFile)
                .forEach(node -> loopbackPort(node).ifPresent(port -> owners.put(port, node.chainId())));
        List<ValidatorSettings> nodes = new ArrayList<>();
        for (ValidatorSettings node : wanted) {
            String owner = inFile.test(node)
                    ? node.chainId()
                    : owners.computeIfAbsent(loopbackPort(node).orElseThrow(), _ -> node.chainId());
            if (owner.equals(node.chainId())) {
                nodes.add(node);
            } else {
                unserved.put(node.chainId(), ReasonCode.RELAY_PORT_IN_USE.because(node.address(), owner));
            }
        }
        return new RelayNodes(
                nodes, unserved, ConfigurationReading.Problem.failures(configuration.file(), configuration.mistakes()));
    }

    private static List<ValidatorSettings> nodesOf(
            RelayChain chain, List<ValidatorSettings> tables, RelayConfiguration configuration) {
        if (chain.ports().isEmpty()
                || configuration.brokenChains().contains(chain.id())
                || tables.stream().anyMatch(table -> loopbackPort(table).isEmpty())) {
            return tables;
        }
        Path identityKey = configuration.home().resolve(ValidatorSettings.DEFAULT_SECRET_KEY);
        return chain.ports().stream()
                .distinct()
                .map(port -> tables.stream()
                        .filter(table -> loopbackPort(table).equals(Optional.of(port)))
                        .findFirst()
                        .orElseGet(() -> new ValidatorSettings(
                                new ValidatorAddress.Tcp(Optional.empty(), LOOPBACK, port),
                                chain.id(),
                                identityKey,
                                Optional.empty(),
                                OptionalLong.empty())))
                .toList();
    }

    /** The node with the key and the limit of the chain's definition. */
    private static ValidatorSettings defined(ValidatorSettings node, RelayChain chain) {
        String key =
                ConsensusAddress.of(ConsensusPublicKey.ofHex(chain.publicKey())).hex();
        LongStream limit = chain.maxHeight() == null ? LongStream.empty() : LongStream.of(chain.maxHeight());
        return new ValidatorSettings(
                node.address(),
                node.chainId(),
                node.secretKey(),
                Optional.of(key),
                LongStream.concat(node.maxHeight().stream(), limit).min());
    }

    private static Optional<Integer> loopbackPort(ValidatorSettings node) {
        return loopbackPort(node.address());
    }

    /** The port, if a definition could name a relay's node at this address. */
    public static Optional<Integer> loopbackPort(ValidatorAddress address) {
        return address instanceof ValidatorAddress.Tcp tcp
                        && !tcp.isNoise()
                        && (SocketAddressText.isLoopback(tcp.host()) || SocketAddressText.isEveryAddress(tcp.host()))
                ? Optional.of(tcp.port())
                : Optional.empty();
    }

    public static Reason because(String sentence) {
        return ReasonCode.RELAY_MISCONFIGURED.because(sentence);
    }

    /** Whether one of the nodes listens for its signer on this loopback port. */
    public boolean dials(int port) {
        // Each RPC read asks this, so only the nodes with that port get their host parsed.
        return nodes.stream()
                .filter(node -> node.address() instanceof ValidatorAddress.Tcp tcp && tcp.port() == port)
                .anyMatch(node -> loopbackPort(node).isPresent());
    }

    /** One for each mistake, and for each chain that is not served. */
    public List<Problem> warnings() {
        List<Problem> all = new ArrayList<>();
        mistakes.forEach(
                one -> all.add(ProblemKind.CONFIGURATION.seen("a [[validator]] is not used: " + one.detail())));
        unserved.forEach((chain, why) -> all.add(ProblemKind.CONFIGURATION
                .seen("chain " + chain + " is not served: " + why.sentence())
                .ofChain(chain)));
        return all;
    }

    /** The {@link #warnings} as lines for the log. */
    public List<String> problems() {
        return warnings().stream().map(Problem::toString).toList();
    }

    /** A warning if the relay cannot see this address when it runs as a service. */
    public static Optional<Problem> hiddenByUnit(ValidatorAddress address) {
        return HIDDEN.stream()
                .filter(hidden -> address instanceof ValidatorAddress.Unix unix
                        && unix.path().startsWith(hidden))
                .findFirst()
                .map(hidden -> ProblemKind.CONFIGURATION.seen(
                        "the relay's systemd unit hides " + hidden
                                + " (ProtectHome, PrivateTmp), so the service cannot reach " + address,
                        "Put the socket in /run/raftkms-relay"));
    }
}
