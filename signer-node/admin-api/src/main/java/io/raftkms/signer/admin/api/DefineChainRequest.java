package io.raftkms.signer.admin.api;

import java.util.Objects;

/**
 * Body of {@code AdminRoute.DEFINE_CHAIN}.
 *
 * @param expected the definition that the caller has seen; null if it has seen none
 * @param dryRun whether the member only checks the change
 */
public record DefineChainRequest(ChainDefinition expected, ChainDefinition wanted, boolean dryRun) {
    public DefineChainRequest {
        Objects.requireNonNull(wanted);
    }
}
