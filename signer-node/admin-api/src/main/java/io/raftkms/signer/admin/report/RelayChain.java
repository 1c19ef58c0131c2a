package io.raftkms.signer.admin.report;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RelayPort;
import java.util.List;
import java.util.stream.Stream;

/**
 * A defined chain, as a relay has to know it. It names no host and no path, so the cluster can make a relay dial nothing
 * but loopback.
 *
 * @param publicKey the consensus key in lower-case hex
 * @param ports where its nodes listen on the relay's host; empty if the definition does not name the relay, or if
 *     the chain was removed or renamed
 * @param maxHeight the last height that is signed; null for no limit
 * @param active false while the chain is prepared or removed: the relay then dials none of its nodes
 * @param nextKey the {@link ChainDefinition#expected} key in lower-case hex; null if there is none
 * @param rpcPorts where the relay may read the RPC of its nodes, also while the chain is prepared
 */
public record RelayChain(
        String id,
        String publicKey,
        List<Integer> ports,
        Long maxHeight,
        boolean active,
        String nextKey,
        List<Integer> rpcPorts) {
    private static final int MOST_CHAINS = 4096;
    private static final int MOST_PORTS = 8;

    public RelayChain {
        rpcPorts = rpcPorts == null ? List.of() : rpcPorts;
    }

    public static RelayChain of(ChainDefinition chain, String relay, boolean active) {
        List<Integer> ports = chain.relays().stream()
                .filter(node -> node.relay().equals(relay) && !chain.removed())
                .map(ChainDefinition.RelayNode::port)
                .toList();
        List<Integer> rpcPorts = chain.rpcPorts().stream()
                .filter(node -> node.relay().equals(relay))
                .map(RelayPort::port)
                .toList();
        return new RelayChain(
                chain.id(),
                chain.publicKey(),
                ports,
                chain.maxHeight(),
                active,
                chain.expected().map(ChainDefinition.NextKey::publicKey).orElse(null),
                rpcPorts);
    }

    /** @throws IllegalArgumentException if the list is too long, or a chain in it is not well-formed */
    public static void requireValid(List<RelayChain> chains) {
        if (chains.size() > MOST_CHAINS || !chains.stream().allMatch(chain -> chain != null && chain.wellFormed())) {
            throw new IllegalArgumentException("the list of the relay's chains is not valid");
        }
        chains.forEach(RelayChain::keys);
    }

    /** The chain's key, followed by that of a pending rotation. */
    public List<ConsensusPublicKey> keys() {
        return Stream.concat(Stream.of(publicKey), Stream.ofNullable(nextKey))
                .map(ConsensusPublicKey::ofHex)
                .toList();
    }

    private boolean wellFormed() {
        return id != null
                && id.matches("[A-Za-z0-9_.-]{1,50}")
                && publicKey != null
                && arePorts(ports)
                && arePorts(rpcPorts)
                && (maxHeight == null || maxHeight >= 1);
    }

    private static boolean arePorts(List<Integer> ports) {
        return ports != null
                && ports.size() <= MOST_PORTS
                && ports.stream().allMatch(port -> port != null && port >= 1 && port <= 65_535);
    }
}
