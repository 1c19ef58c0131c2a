package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.io.HttpHost;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.OtherChainException;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the RPC of chains that name none, on the usual port of each host that this member dials. An address counts only
 * while its status names the chain. At any other time the chain is one without RPC: nobody has asked for this port, so its
 * silence must not warn, refuse or delay anything. For the same reason, the calls run only in the background.
 *
 * <p>Every member asks, because every member plans marks and may become the leader. A prepared chain has no links, and is
 * not tried. Its takeover stops the node, so a plan that began with this RPC would lose it halfway.
 */
@NullMarked
public final class UsualRpc {
    /** Names another port, or is {@code off}. */
    static final String VARIABLE = "RAFTKMS_USUAL_RPC_PORT";

    /** A stopped node is forgotten long before a {@link ChainFollower} would warn of it. */
    static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Overrides the variable, which a process cannot set for a member that runs inside it. */
    private static final String PROPERTY = "raftkms.usual.rpc.port";

    private static final String LOOPBACK = "127.0.0.1";
    private static final Logger LOG = LoggerFactory.getLogger(UsualRpc.class);

    private final OptionalInt port;
    private final LongSupplier nanoTime;
    private final ChainTasks tasks;
    /** A host is asked once for all of its chains, because the port can serve only one of them. */
    private final Map<URI, Host> hosts = new ConcurrentSkipListMap<>();

    /**
     * @param port empty to try nothing
     * @param threads runs the calls to nodes, which may take seconds
     */
    public UsualRpc(OptionalInt port, LongSupplier nanoTime, Executor threads) {
        this.port = port;
        this.nanoTime = nanoTime;
        this.tasks = new ChainTasks("the search for a node's RPC", threads);
    }

    /** The port that this process tries; empty if that is turned off. */
    public static OptionalInt portOfThisProcess() {
        return port(System.getProperty(PROPERTY, System.getenv(VARIABLE)));
    }

    static OptionalInt port(@Nullable String setting) {
        if (setting == null || setting.isEmpty()) {
            return OptionalInt.of(RelayNode.USUAL_RPC);
        }
        if (setting.equals("off")) {
            return OptionalInt.empty();
        }
        if (setting.matches("[1-9][0-9]{0,4}") && Integer.parseInt(setting) <= 65_535) {
            return OptionalInt.of(Integer.parseInt(setting));
        }
        LOG.warn("{} must be a port or \"off\"; using port {}", VARIABLE, RelayNode.USUAL_RPC);
        return OptionalInt.of(RelayNode.USUAL_RPC);
    }

    /** The addresses that answer for a chain now, in a fixed order. Calls no node, and any thread may ask. */
    public List<URI> answering(String chainId) {
        return hosts.values().stream()
                .filter(host -> host.serves.filter(chainId::equals).isPresent())
                .map(host -> host.address)
                .toList();
    }

    /**
     * Asks the hosts that are due, and returns at once. Called every second by one thread.
     *
     * @param chainIds the chains that name no RPC
     */
    public void check(List<LinkSettings> links, Set<String> chainIds) {
        Map<URI, Set<String>> wanted = new LinkedHashMap<>();
        for (LinkSettings link : links) {
            if (chainIds.contains(link.chainId())) {
                addressBeside(link.address())
                        .ifPresent(address -> wanted.computeIfAbsent(address, _ -> new LinkedHashSet<>())
                                .add(link.chainId()));
            }
        }
        hosts.values()
                .removeIf(host -> !wanted.containsKey(host.address)
                        || !wanted.get(host.address)
                                .containsAll(host.serves.stream().toList()));

        wanted.forEach((address, chains) -> {
            Host host = hosts.computeIfAbsent(address, Host::new);
            if (nanoTime.getAsLong() - host.dueNanos >= 0) {
                tasks.start(address.toString(), () -> host.ask(chains));
            }
        });
    }

    /** Empty if no port is tried, or if HTTP has no address for the host. */
    Optional<URI> addressBeside(ValidatorAddress node) {
        if (port.isEmpty()) {
            return Optional.empty();
        }
        String host = switch (node) {
            // A link dials the wildcard address on loopback too.
            case ValidatorAddress.Tcp tcp -> SocketAddressText.isEveryAddress(tcp.host()) ? LOOPBACK : tcp.host();
            case ValidatorAddress.Unix _ -> LOOPBACK;
        };
        try {
            return Optional.of(new URI("http://" + SocketAddressText.join(host, port.getAsInt())))
                    .filter(address -> HttpHost.of(address).isPresent());
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /** Only one task at a time writes to it. */
    private final class Host {
        private final URI address;
        private final NodeRpc rpc;
        private volatile Optional<String> serves = Optional.empty();
        private volatile long dueNanos = nanoTime.getAsLong();

        Host(URI address) {
            this.address = address;
            this.rpc = new NodeRpc(address, ExtraAuthorities.NONE, NodeRpc.CALL);
        }

        void ask(Set<String> chains) throws InterruptedException {
            Optional<String> before = serves;
            String expected = before.orElse(chains.iterator().next());
            Optional<String> named = chainInStatus(expected).filter(chains::contains);
            if (named.isEmpty() && before.isPresent()) {
                // One lost call must not interrupt the check of the commits.
                named = chainInStatus(expected).filter(chains::contains);
            }
            serves = named;
            dueNanos = nanoTime.getAsLong() + INTERVAL.toNanos();
            if (!named.equals(before)) {
                before.ifPresent(id -> LOG.info("chain {}: {} no longer serves the chain's RPC", id, rpc));
                named.ifPresent(id -> LOG.info("chain {}: found the node's RPC at {}", id, rpc));
            }
        }

        private Optional<String> chainInStatus(String expected) throws InterruptedException {
            try {
                rpc.status(expected);
                return Optional.of(expected);
            } catch (OtherChainException other) {
                return Optional.of(other.reported());
            } catch (IOException _) {
                return Optional.empty();
            }
        }
    }
}
