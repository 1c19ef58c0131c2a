package io.raftkms.signer.admin.api;

/**
 * @param chainId selects the keys of one chain; null for all
 * @param member the name of the member that gets a share, for a repair
 */
public record SharesRequest(String chainId, String member) {}
