package io.raftkms.signer.admin.api;

import java.util.Set;

/**
 * The chains that a command asks about. With hundreds of chains, the facts of all of them take most of a command's time.
 *
 * @param chains their ids. Chains that the cluster does not define are always included, because only the members' facts
 *     show them
 */
public record ChainSelection(Set<String> chains) {
    public ChainSelection {
        chains = chains == null ? Set.of() : Set.copyOf(chains);
    }
}
