package io.raftkms.signer.admin.api;

import java.util.List;
import java.util.Map;

/**
 * Body of {@code AdminRoute.RETURN_CHAINS}. It has no marks: the leader takes them from the recovery file in its own home.
 *
 * @param chains the ids of the chains to bring back
 * @param givenHeights by chain id, the newest block as the operator knows it without RPC
 * @param confirmedHeights by chain id, the height of an earlier answer, which the operator has confirmed together with the
 *     fencing
 * @param chainWaits whether the only chain is halted, and waits for this validator
 * @param rpc further addresses of the only chain
 * @param rpcCa CA certificates for them in PEM; may be null
 */
public record ReturnRequest(
        List<String> chains,
        Map<String, Long> givenHeights,
        Map<String, Long> confirmedHeights,
        boolean chainWaits,
        List<String> rpc,
        String rpcCa) {
    public ReturnRequest {
        chains = chains == null ? List.of() : List.copyOf(chains);
        givenHeights = givenHeights == null ? Map.of() : Map.copyOf(givenHeights);
        confirmedHeights = confirmedHeights == null ? Map.of() : Map.copyOf(confirmedHeights);
        rpc = rpc == null ? List.of() : List.copyOf(rpc);
    }
}
