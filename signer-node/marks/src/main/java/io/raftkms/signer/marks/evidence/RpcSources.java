package io.raftkms.signer.marks.evidence;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where a chain is read. The nodes behind its relays are trusted only if it has no address: an operator who names an RPC node
 * has chosen whom to believe, and a relay that claims a newer block must not replace that node. They can still show what a key
 * has signed.
 *
 * @param addresses the chain's {@code rpc}, and those that an operator gave to a command
 * @param authorities are trusted for all addresses
 * @param stopOnForeignSignature whether a signature that the cluster did not make pauses the key
 * @param found whether nobody has named the addresses, and they only answer this member at the usual port
 */
public record RpcSources(
        String chainId,
        List<URI> addresses,
        ExtraAuthorities authorities,
        List<RelayPort> relays,
        boolean stopOnForeignSignature,
        boolean found) {
    /** With named addresses. */
    public RpcSources(
            String chainId,
            List<URI> addresses,
            ExtraAuthorities authorities,
            List<RelayPort> relays,
            boolean stopOnForeignSignature) {
        this(chainId, addresses, authorities, relays, stopOnForeignSignature, false);
    }

    public RpcSources {

        addresses = List.copyOf(addresses);
        relays = List.copyOf(relays);
    }

    /** As far as the definition says; a member's file can add addresses. */
    public static RpcSources of(ChainDefinition chain) {
        return new RpcSources(
                chain.id(),
                chain.rpc().stream().map(URI::create).toList(),
                ExtraAuthorities.ofPem(chain.rpcCa()),
                chain.rpcPorts(),
                chain.stopOnForeignSignature());
    }

    /** @param settings of the member's configuration with the defined chains in it; empty if it lacks the chain */
    public static RpcSources of(String chainId, Optional<ChainSettings> settings, Optional<ChainDefinition> defined) {
        Optional<CommitSettings> commits = settings.flatMap(ChainSettings::commits);
        return new RpcSources(
                chainId,
                commits.map(CommitSettings::addresses).orElse(List.of()),
                commits.map(CommitSettings::authorities).orElse(ExtraAuthorities.NONE),
                defined.map(chain -> of(chain).relays()).orElse(List.of()),
                commits.map(CommitSettings::stopOnForeignSignature)
                        .or(() -> defined.map(ChainDefinition::stopOnForeignSignature))
                        .orElse(false));
    }

    /** With these addresses before the others. */
    public RpcSources with(RpcAddresses given) {
        return new RpcSources(
                chainId,
                Stream.concat(given.addresses().stream(), addresses.stream()).toList(),
                authorities.and(given.authorities()),
                relays,
                stopOnForeignSignature);
    }

    /** Whether the chain has no RPC. */
    public boolean isEmpty() {
        return addresses.isEmpty() && relays.isEmpty();
    }

    public boolean usesRelays() {
        return addresses.isEmpty() && !relays.isEmpty();
    }

    /**
     * Whether nobody has asked for RPC, and the usual port behind a relay is only tried. While it cannot be read, the chain
     * signs like one without RPC, and the status warns of that.
     */
    public boolean isOptional() {
        return triesUsualPort() && !stopOnForeignSignature;
    }

    /** Whether nobody has named an address or a port, so that the node may well serve no RPC. */
    public boolean triesUsualPort() {
        return usesRelays() && relays.stream().allMatch(node -> node.port() == RelayNode.USUAL_RPC);
    }

    /**
     * @param limit for one call of one node
     * @throws IllegalArgumentException if the chain has no RPC, or an address is not an HTTP address
     */
    public ChainRpc reader(RelayedRpc relayed, Duration limit) {
        return ChainRpc.of(chainId, trusted(relayed, limit));
    }

    /** The nodes behind the relays, if addresses are trusted instead of them. */
    public Optional<RpcSources> untrustedNodes() {
        return addresses.isEmpty() || relays.isEmpty()
                ? Optional.empty()
                : Optional.of(new RpcSources(chainId, List.of(), authorities, relays, false));
    }

    /** Each known node as a source of its own, those behind the relays first. */
    public List<RpcSources> eachNode() {
        return Stream.concat(
                        relays.stream()
                                .map(relay -> new RpcSources(chainId, List.of(), authorities, List.of(relay), false)),
                        addresses.stream()
                                .distinct()
                                .map(address ->
                                        new RpcSources(chainId, List.of(address), authorities, List.of(), false)))
                .toList();
    }

    /** The nodes that may supply the height, a halt, and the absence of a vote. */
    List<NodeRpc> trusted(RelayedRpc relayed, Duration limit) {
        return (usesRelays() ? relayed(relayed, limit) : direct(limit)).toList();
    }

    /** The other known nodes. */
    List<NodeRpc> untrusted(RelayedRpc relayed, Duration limit) {
        return usesRelays() ? List.of() : relayed(relayed, limit).toList();
    }

    /** As {@link #reader}, but of the nodes behind the relays even if there are addresses, and of those first. */
    public ChainRpc ownNodeFirst(RelayedRpc relayed, Duration limit) {
        return ChainRpc.of(
                chainId, Stream.concat(relayed(relayed, limit), direct(limit)).toList());
    }

    private Stream<NodeRpc> relayed(RelayedRpc relayed, Duration limit) {
        return relays.stream().map(node -> new NodeRpc(node, chainId, relayed, limit));
    }

    private Stream<NodeRpc> direct(Duration limit) {
        return addresses.stream().distinct().map(address -> new NodeRpc(address, authorities, limit));
    }
}
