package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.PLAN_RENAME}.
 *
 * @param initialHeight of the new chain; null unless the operator states that the key has never signed there
 */
public record RenameRequest(String oldId, String newId, Long initialHeight) {}
