package io.raftkms.signer.service.api;

/**
 * Body of {@code AdminRoute.SEAL}.
 *
 * @param publicKey lower-case hex
 */
public record SealRequest(String chainId, String publicKey) {}
