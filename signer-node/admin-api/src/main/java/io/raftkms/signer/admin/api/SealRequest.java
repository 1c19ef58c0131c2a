package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.SEAL}.
 *
 * @param publicKey lower-case hex
 */
public record SealRequest(String chainId, String publicKey) {}
