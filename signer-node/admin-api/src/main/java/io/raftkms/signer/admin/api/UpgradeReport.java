package io.raftkms.signer.admin.api;

/**
 * The version of log entries after {@code cluster finalize-upgrade}.
 *
 * @param version the version that new entries get
 */
public record UpgradeReport(int version, boolean already) {}
