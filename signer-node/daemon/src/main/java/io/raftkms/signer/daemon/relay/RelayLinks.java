package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.home.relay.RelayNodes;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.ValidatorLinks;
import io.raftkms.signer.signing.reason.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a relay's links equal to its {@link RelayNodes} while its file and the cluster's chains change. A link that stays
 * the same is not touched. Changes read files and wait for links to end; {@link #plan} never waits.
 */
final class RelayLinks {
    private static final Logger LOG = LoggerFactory.getLogger(RelayLinks.class);
    /** A link ends after its outstanding answer, or after a connection attempt. */
    private static final long END_SECONDS = 6;

    private final RelayIdentity identity;
    private final IdentityKeyFile identityKeys;
    private final ValidatorLinks links;
    private final Consumer<List<ValidatorSettings>> served;
    private final Map<LinkId, LinkSettings> running = new LinkedHashMap<>();

    private RelayConfiguration configuration;
    private List<RelayChain> chains;
    private Map<String, Network> networks = Map.of();
    private volatile RelayNodes plan = RelayNodes.NOTHING;

    /**
     * @param links has none yet
     * @param served is told the nodes before their links begin
     */
    RelayLinks(
            RelayConfiguration configuration,
            List<RelayChain> chains,
            RelayIdentity identity,
            IdentityKeyFile identityKeys,
            ValidatorLinks links,
            Consumer<List<ValidatorSettings>> served) {
        this.configuration = configuration;
        this.chains = chains;
        this.identity = identity;
        this.identityKeys = identityKeys;
        this.links = links;
        this.served = served;
    }

    /** The nodes that have a link, and what is wrong with the others. */
    RelayNodes plan() {
        return plan;
    }

    /**
     * Begins the links that can be made. Returns the faults of the identity keys of the others.
     *
     * @param known as in {@link #followNetworks}
     */
    synchronized List<Failure> start(Map<String, Network> known) {
        networks = known;
        Opened opened = open(configuration);
        apply(opened);
        return opened.faults();
    }

    synchronized void follow(List<RelayChain> defined) {
        chains = defined;
        apply(open(configuration));
    }

    /** @param learnt by chain id; a chain that is absent has {@link Network#stock} */
    synchronized void followNetworks(Map<String, Network> learnt) {
        networks = learnt;
        apply(open(configuration));
    }

    /**
     * Returns what has changed.
     *
     * @throws CommandException if an identity key cannot be used; nothing has changed then
     */
    synchronized List<String> reload(RelayConfiguration next) {
        Opened opened = open(next);
        if (!opened.faults().isEmpty()) {
            opened.links().values().forEach(RelayLinks::wipe);
            throw new CommandException(opened.faults());
        }
        configuration = next;
        return apply(opened);
    }

    /** A plan without the nodes whose identity key cannot be read, and the links of the others. */
    private record Opened(RelayNodes plan, Map<LinkId, LinkSettings> links, List<Failure> faults) {}

    private Opened open(RelayConfiguration file) {
        RelayNodes wanted = RelayNodes.of(file, identity, chains);
        Map<String, Reason> unserved = new LinkedHashMap<>(wanted.unserved());
        Map<LinkId, LinkSettings> opened = new LinkedHashMap<>();
        List<ValidatorSettings> nodes = new ArrayList<>();
        List<Failure> faults = new ArrayList<>();
        for (ValidatorSettings node : wanted.nodes()) {
            LinkId id = KnownMembers.linkOf(node);
            Network network = networks.getOrDefault(node.chainId(), Network.stock());
            try {
                opened.put(id, node.link(identityKeys, LinkMode.ALL, network));
                nodes.add(node);
            } catch (KeyFaultException e) {
                faults.add(e.failure());
                LinkSettings before = running.get(id);
                if (before != null
                        && before.maxHeight().equals(node.maxHeight())
                        && before.network().equals(network)) {
                    // A change of another chain must not end a link that has its key in memory.
                    nodes.add(node);
                } else {
                    unserved.put(node.chainId(), RelayNodes.because(e.getMessage()));
                }
            }
        }
        return new Opened(
                new RelayNodes(nodes, unserved, wanted.mistakes()),
                opened,
                faults.stream().distinct().toList());
    }

    private List<String> apply(Opened next) {
        Set<LinkId> wanted =
                next.plan().nodes().stream().map(KnownMembers::linkOf).collect(Collectors.toSet());
        List<LinkSettings> beginning = new ArrayList<>();
        for (LinkSettings link : next.links().values()) {
            if (isSame(running.get(link.id()), link)) {
                wipe(link);
            } else {
                beginning.add(link);
            }
        }
        Set<LinkId> begun = beginning.stream().map(LinkSettings::id).collect(Collectors.toSet());
        List<LinkSettings> ending = running.values().stream()
                .filter(link -> !wanted.contains(link.id()) || begun.contains(link.id()))
                .toList();
        List<String> changes = new ArrayList<>();
        ending.stream()
                .filter(link -> !begun.contains(link.id()))
                .forEach(link -> changes.add("link " + link.id() + " removed"));
        beginning.forEach(
                link -> changes.add("link " + link.id() + (running.containsKey(link.id()) ? " changed" : " added")));
        changes.forEach(LOG::info);
        List<String> known = plan.problems();
        next.plan().problems().stream().filter(one -> !known.contains(one)).forEach(LOG::warn);

        CompletableFuture<Void> ended =
                links.end(ending.stream().map(LinkSettings::id).collect(Collectors.toSet()));
        ending.forEach(link -> running.remove(link.id()));
        ended.completeOnTimeout(null, END_SECONDS, TimeUnit.SECONDS).join();
        ending.forEach(RelayLinks::wipe);
        served.accept(next.plan().nodes());
        links.begin(beginning);
        beginning.forEach(link -> running.put(link.id(), link));
        plan = next.plan();
        return changes;
    }

    private static boolean isSame(LinkSettings before, LinkSettings now) {
        return before != null
                && before.maxHeight().equals(now.maxHeight())
                && before.network().equals(now.network())
                && Arrays.equals(publicKey(before.identity()), publicKey(now.identity()));
    }

    private static byte[] publicKey(Optional<IdentityKey> key) {
        return key.map(IdentityKey::publicKey).orElse(new byte[0]);
    }

    private static void wipe(LinkSettings link) {
        link.identity().ifPresent(IdentityKey::destroy);
    }
}
