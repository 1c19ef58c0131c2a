package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * Body of {@code AdminRoute.RECOVER}.
 *
 * @param clusterId the cluster that the recovery was made for
 */
public record RecoverRequest(String clusterId, List<Key> keys) {
    /**
     * @param keyType name of a {@link io.raftkms.protocol.KeyType}
     * @param floorHeight the key never signs at or below this height, in any round
     * @param sealed whether to seal the key once it is enrolled
     * @param floorWithin a position in that height as {@code 7/0/prevote}, above which the key signs because the chain
     *     waits there; else null
     * @param withoutStateFile whether only RPC may confirm the floor, because that was so for the mark in the lost cluster
     */
    public record Key(
            String chainId,
            String keyType,
            String publicKey,
            long floorHeight,
            boolean sealed,
            String floorWithin,
            boolean withoutStateFile) {}
}
