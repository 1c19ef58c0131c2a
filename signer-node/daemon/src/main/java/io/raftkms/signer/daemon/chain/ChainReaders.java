package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.report.MembersReport;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.origin.LostLinks;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.LinkedNodes;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Gives a member the readers of its chains, from their {@code rpc} addresses or through their relays. A chain with neither is
 * read at the addresses that {@link UsualRpc} has found. Thread-safe, and calls no node itself.
 */
public final class ChainReaders {
    private final Supplier<List<ChainSettings>> configured;
    private final Function<String, Optional<ChainDefinition>> definitions;
    private final RelayedRpc relayed;
    private final Function<String, List<URI>> found;

    /** Readers that use only what the chains name. */
    public ChainReaders(
            Supplier<List<ChainSettings>> configured,
            Function<String, Optional<ChainDefinition>> definitions,
            RelayedRpc relayed) {
        this(configured, definitions, relayed, _ -> List.of());
    }

    /**
     * @param configured the member's chains, also the defined ones; a reload changes them
     * @param definitions by chain id
     * @param found as {@link UsualRpc#answering}
     */
    public ChainReaders(
            Supplier<List<ChainSettings>> configured,
            Function<String, Optional<ChainDefinition>> definitions,
            RelayedRpc relayed,
            Function<String, List<URI>> found) {
        this.found = found;
        this.configured = configured;
        this.definitions = definitions;
        this.relayed = relayed;
    }

    /**
     * A new reader, for reads that must agree with the validator's own node; empty if the chain has no RPC. It asks the
     * nodes behind the relays first, even if the chain has addresses.
     *
     * @param limit for one call of one node
     */
    public Optional<ChainRpc> ownNodeFirst(String chainId, Duration limit) {
        return Optional.of(sources(chainId))
                .filter(sources -> !sources.isEmpty())
                .map(sources -> sources.ownNodeFirst(relayed, limit));
    }

    /**
     * A probe for one decision about a key.
     *
     * @throws IllegalArgumentException if an address is not an HTTP address
     */
    public ChainProbe probe(KeyId key, RpcAddresses given, Clock clock) {
        return RpcProbe.onMember(key, sourcesBeside(key.chainId(), given), given, relayed, clock, this::isConfigured);
    }

    /** The nodes that this cluster dials for a chain, and those that a lost cluster dialed. */
    public LinkedNodes nodes(String chainId, LostLinks lost, MembersReport members) {
        Optional<ChainDefinition> present = definitions.apply(chainId).filter(chain -> !chain.removed());
        return LinkedNodes.of(chainId, present, lost, sharesKey(chainId), members);
    }

    /** Whether several nodes are declared to use the chain's key. */
    public boolean sharesKey(String chainId) {
        return configured.get().stream().anyMatch(chain -> chain.id().equals(chainId) && chain.sharedKey());
    }

    public ChainRpc reader(RpcSources sources, Duration limit) {
        return sources.reader(relayed, limit);
    }

    public RpcSources sources(String chainId) {
        return sourcesBeside(chainId, RpcAddresses.NONE);
    }

    /** The chain's own sources. An operator who gives addresses has chosen whom to believe, so a found one is left out. */
    RpcSources sourcesBeside(String chainId, RpcAddresses given) {
        return configured.get().stream()
                .filter(chain -> chain.id().equals(chainId))
                .findFirst()
                .map(given.isEmpty() ? this::sources : this::namedSources)
                .orElseGet(() -> RpcSources.of(chainId, Optional.empty(), Optional.empty()));
    }

    /** Of those chains that have RPC and pass the filter, in the order of the configuration. */
    List<RpcSources> all(Predicate<ChainSettings> wanted) {
        return configured.get().stream()
                .filter(wanted)
                .map(this::sources)
                .filter(sources -> !sources.isEmpty())
                .toList();
    }

    /** The ids of the chains that name neither an address nor a relay's port. */
    public Set<String> withoutNamedRpc() {
        return configured.get().stream()
                .filter(chain -> namedSources(chain).isEmpty())
                .map(ChainSettings::id)
                .collect(Collectors.toSet());
    }

    boolean isConfigured(String chainId) {
        return configured.get().stream().anyMatch(chain -> chain.id().equals(chainId));
    }

    private RpcSources sources(ChainSettings chain) {
        RpcSources named = namedSources(chain);
        List<URI> addresses = named.isEmpty() ? found.apply(chain.id()) : List.of();
        return addresses.isEmpty()
                ? named
                : new RpcSources(
                        chain.id(),
                        addresses,
                        ExtraAuthorities.NONE,
                        List.of(),
                        chain.namedStop().orElse(true),
                        true);
    }

    private RpcSources namedSources(ChainSettings chain) {
        return RpcSources.of(chain.id(), Optional.of(chain), definitions.apply(chain.id()));
    }
}
