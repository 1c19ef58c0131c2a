package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * The admission of a relay's key.
 *
 * @param changed false if this key was admitted already
 * @param chains the defined chains that name the relay
 */
public record AdmitReport(String name, String fingerprint, boolean changed, boolean dryRun, List<String> chains) {}
