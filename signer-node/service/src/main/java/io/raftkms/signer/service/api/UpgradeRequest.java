package io.raftkms.signer.service.api;

/** Body of {@code AdminRoute.FINALIZE_UPGRADE}: empty, since the upgrade always goes to the next version. */
public record UpgradeRequest() {}
