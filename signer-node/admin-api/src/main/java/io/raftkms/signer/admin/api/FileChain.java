package io.raftkms.signer.admin.api;

import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.AddressPrefix;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a chain in a configuration file, as far as a {@link ChainDefinition} can hold them. It names no path and
 * no credential, so members can compare it.
 *
 * @param keys how many keys the file has for the chain
 * @param validators the nodes on TCP, sorted
 * @param rpc the addresses without a path or a user name
 * @param maxHeights the different values of {@code max_height} of all its nodes, sorted; 0 stands for no limit
 * @param stopOnForeignSignature as {@link ChainDefinition#storedStop}
 * @param network the name in the setting; null if there is none
 * @param addressPrefix null if it is unknown, or follows from the chain id
 * @param rpcCa the certificates of {@code rpc_ca} in PEM; null if there are none
 */
public record FileChain(
        String id,
        int keys,
        List<String> validators,
        List<String> rpc,
        List<Long> maxHeights,
        boolean sharedKey,
        boolean rawBytes,
        boolean guessVotes,
        Boolean stopOnForeignSignature,
        String network,
        String addressPrefix,
        String rpcCa) {

    public static FileChain of(Configuration file, ChainSettings chain) {
        List<ValidatorSettings> nodes = file.validators().stream()
                .filter(node -> node.chainId().equals(chain.id()))
                .toList();
        return of(
                chain,
                file.keysOf(chain.id()).size(),
                nodes.stream()
                        .map(ValidatorSettings::address)
                        .filter(ValidatorAddress.Tcp.class::isInstance)
                        .map(ValidatorAddress::toString)
                        .sorted()
                        .toList(),
                nodes.stream()
                        .map(node -> node.maxHeight().orElse(0))
                        .distinct()
                        .sorted()
                        .toList());
    }

    public static FileChain of(ChainSettings chain, int keys, List<String> validators, List<Long> maxHeights) {
        return new FileChain(
                chain.id(),
                keys,
                validators,
                chain.commits().stream()
                        .flatMap(commits -> commits.addresses().stream())
                        .filter(FileChain::canBeDefined)
                        .map(address -> address.toString().replaceFirst("/$", ""))
                        .distinct()
                        .toList(),
                maxHeights,
                chain.sharedKey(),
                chain.network().equals(Network.ofRawBytes()),
                chain.guessVotes(),
                ChainDefinition.encodeStop(chain.namedStop()),
                chain.namedNetwork().map(Network::name).orElse(null),
                chain.addressPrefix()
                        .filter(prefix -> !AddressPrefix.ofChainId(chain.id()).equals(Optional.of(prefix)))
                        .orElse(null),
                chain.commits().map(commits -> commits.authorities().pem()).orElse(null));
    }

    /** Whether a definition can name this RPC address, because it has no place for a credential. */
    public static boolean canBeDefined(URI rpc) {
        return rpc.getRawUserInfo() == null
                && rpc.getRawQuery() == null
                && List.of("", "/").contains(rpc.getRawPath());
    }

    /** Why no definition can stand for this chain; empty if one can. */
    public Optional<String> obstacle() {
        if (keys != 1) {
            return Optional.of("the file has " + keys
                    + " keys for this chain, but a chain defined in the cluster must have exactly one");
        }
        return maxHeights.size() > 1
                ? Optional.of("its nodes have different max_height values, but a chain defined in the cluster can"
                        + " have only one")
                : Optional.empty();
    }

    /**
     * Only for a chain without an {@link #obstacle}.
     *
     * @param threshold null for a whole key
     * @throws IllegalArgumentException if a definition does not allow these values
     */
    public ChainDefinition definition(String publicKey, Integer threshold) {
        return new ChainDraft(id, publicKey, threshold)
                .validators(validators)
                .rpc(rpc)
                .rpcCa(rpcCa)
                .maxHeight(maxHeights.stream()
                        .filter(height -> height > 0)
                        .findFirst()
                        .orElse(null))
                .sharedKey(sharedKey)
                .network(ChainDefinition.networkOf(network, rawBytes))
                .addressPrefix(addressPrefix)
                .guessVotes(guessVotes)
                .stopOnForeignSignature(ChainDefinition.decodeStop(stopOnForeignSignature))
                .definition();
    }
}
