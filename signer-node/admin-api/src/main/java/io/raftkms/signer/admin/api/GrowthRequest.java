package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * Body of {@code AdminRoute.PLAN_GROWTH}.
 *
 * @param keys the keys in the new homes
 * @param neverUsedElsewhere whether the operator states that no other signer has used a sealed key
 */
public record GrowthRequest(List<Key> keys, boolean neverUsedElsewhere) {
    /** @param begun whether an earlier run of this growth was about to seal the key */
    public record Key(String chainId, String publicKey, boolean begun) {}
}
