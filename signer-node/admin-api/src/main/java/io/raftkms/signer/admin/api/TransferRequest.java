package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.TRANSFER}.
 *
 * @param to member name, or null for the most up-to-date follower
 */
public record TransferRequest(String to) {}
