package io.raftkms.signer.service.api;

/** Body of {@code AdminRoute.REVOKE_RELAY}. */
public record RevokeRequest(String name) {}
