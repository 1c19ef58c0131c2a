package io.raftkms.signer.admin.api;

import java.util.List;
import java.util.Objects;

/**
 * Body of {@code AdminRoute.DEFINE_CHAINS}.
 *
 * @param changes each of another chain. They take effect in any order, so none may depend on another
 */
public record DefineChainsRequest(List<Change> changes) {
    /** @param expected the definition that the caller has seen; null if it has seen none */
    public record Change(ChainDefinition expected, ChainDefinition wanted) {
        public Change {
            Objects.requireNonNull(wanted);
        }
    }

    public DefineChainsRequest {
        changes = List.copyOf(changes);
        if (changes.stream().map(one -> one.wanted().id()).distinct().count() < changes.size()) {
            throw new IllegalArgumentException("a chain is named twice");
        }
    }
}
