package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * Body of {@code AdminRoute.CONFIRM}.
 *
 * @param publicKey lower-case hex, null for the only key of the chain
 * @param rpc addresses to read besides those of the leader's configuration; null for none
 * @param rpcCa CA certificates in PEM that are also trusted; null for none
 * @param notRolledBack whether the operator makes {@link Statement#NOT_ROLLED_BACK}
 */
public record ConfirmRequest(String chainId, String publicKey, List<String> rpc, String rpcCa, boolean notRolledBack) {}
