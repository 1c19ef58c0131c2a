package io.raftkms.signer.admin.api;

/** Body of {@code AdminRoute.FINALIZE_UPGRADE}: empty, since the upgrade always goes to the next version. */
public record UpgradeRequest() {}
