package io.raftkms.signer.home.definitions;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.marks.evidence.RpcSources;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One chain as a member uses it, whether it comes from the member's file or from the cluster. Resolving a chain changes
 * nothing: only {@code chain adopt} moves a chain into the cluster.
 *
 * @param definition empty for a chain in the file; may be removed
 * @param settings the file's and the definition's together; empty for a removed or unknown chain
 * @param nodes the nodes that the member dials itself
 * @param keys the definition's key, even if the member lacks it or the chain is removed; otherwise the file's keys
 */
public record ResolvedChain(
        String id,
        Optional<ChainDefinition> definition,
        Optional<ChainSettings> settings,
        List<ValidatorSettings> nodes,
        List<KeyId> keys) {
    /** For a command, which opens no key: a chain in the file has no {@link #keys} here. */
    public static ResolvedChain of(Configuration file, String id, Optional<ChainDefinition> definition) {
        Configuration merged = definition
                .map(chain -> DefinedChains.addTo(file, Map.of(id, chain)))
                .orElse(file);
        return in(merged, id, definition, List.of());
    }

    public static ResolvedChain of(Configuration file, ChainDefinition definition) {
        return of(file, definition.id(), Optional.of(definition));
    }

    /**
     * @param merged a configuration to which {@link DefinedChains} has added the definition
     * @param held the member's keys, of any chain
     */
    public static ResolvedChain in(
            Configuration merged, String id, Optional<ChainDefinition> definition, Collection<KeyId> held) {
        return new ResolvedChain(
                id,
                definition,
                merged.chain(id),
                merged.validators().stream()
                        .filter(node -> node.chainId().equals(id))
                        .toList(),
                definition
                        .map(chain -> List.of(chain.key()))
                        .orElseGet(() -> held.stream()
                                .filter(key -> key.chainId().equals(id))
                                .toList()));
    }

    public boolean isRemoved() {
        return definition.filter(ChainDefinition::removed).isPresent();
    }

    /** The nodes that the definition gives to relays. A relay's own file can name more. */
    public List<RelayNode> relays() {
        return definition
                .filter(chain -> !chain.removed())
                .map(ChainDefinition::relays)
                .orElse(List.of());
    }

    /** The network whose software the chain's nodes run; see {@link Network#ofNode}. */
    public Network nodeNetwork() {
        return Network.ofNode(
                definition
                        .flatMap(ChainDefinition::namedNetwork)
                        .or(() -> settings.flatMap(ChainSettings::namedNetwork)),
                id);
    }

    public RpcSources rpc() {
        return RpcSources.of(id, settings, definition);
    }
}
