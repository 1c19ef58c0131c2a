package io.raftkms.signer.admin.api;

/**
 * A node of a prepared chain whose RPC has answered a member at least once.
 *
 * @param node its address, without a path or a credential
 * @param silent whether it no longer answers that member
 */
public record PreparedNode(String chainId, String node, boolean silent) {}
