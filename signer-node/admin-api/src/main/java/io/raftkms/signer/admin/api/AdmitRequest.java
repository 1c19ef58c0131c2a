package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.ADMIT_RELAY}.
 *
 * @param fingerprint see {@link RelayDefinition}
 * @param replace whether another key that is admitted under this name may lose its admission
 * @param dryRun whether the request is only checked
 */
public record AdmitRequest(String name, String fingerprint, boolean replace, boolean dryRun) {}
