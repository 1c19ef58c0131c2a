package io.raftkms.signer.admin.api;

/**
 * The state after a drain or its end.
 *
 * @param drained whether the member is drained now
 * @param leader the current leader, null if none is known
 */
public record DrainReport(String member, boolean drained, String leader) {}
