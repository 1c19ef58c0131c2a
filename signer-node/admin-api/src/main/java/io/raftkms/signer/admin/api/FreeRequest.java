package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.FREE}.
 *
 * @param publicKey lower-case hex, null for the only key of the chain
 */
public record FreeRequest(String chainId, String publicKey) {}
