package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * The keys after a pause or resume.
 *
 * @param keys the keys that the command selected, in their present state
 */
public record PauseReport(List<KeyReport> keys, String note) {}
