package io.raftkms.signer.admin.api;

import java.util.List;
import java.util.Optional;

/**
 * The definitions that a member has accepted, including the removed ones.
 *
 * @param chains ordered by id
 * @param relays ordered by name
 */
public record DefinitionsReport(List<ChainDefinition> chains, List<RelayDefinition> relays) {
    public Optional<ChainDefinition> chain(String id) {
        return chains.stream().filter(chain -> chain.id().equals(id)).findFirst();
    }

    public Optional<RelayDefinition> relay(String name) {
        return relays.stream().filter(relay -> relay.name().equals(name)).findFirst();
    }
}
