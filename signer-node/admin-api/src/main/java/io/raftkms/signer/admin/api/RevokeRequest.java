package io.raftkms.signer.admin.api;

/** Body of {@code AdminRoute.REVOKE_RELAY}. */
public record RevokeRequest(String name) {}
