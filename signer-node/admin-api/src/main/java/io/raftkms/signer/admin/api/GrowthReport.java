package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * What a growth does with the keys.
 *
 * @param moved the keys to seal and hand over
 * @param sealed the keys of defined chains that stay sealed in the new cluster
 */
public record GrowthReport(List<KeyReport> moved, List<RecoverRequest.Key> sealed) {}
