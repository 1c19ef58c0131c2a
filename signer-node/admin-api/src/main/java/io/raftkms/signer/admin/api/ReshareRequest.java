package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * The operator's consent to a new threshold and its holders.
 *
 * @param chainId selects the keys of one chain; null for all
 * @param holders the names of all members that get a share
 * @param allowNoSpare whether there may be only as many holders as the threshold
 */
public record ReshareRequest(String chainId, int threshold, List<String> holders, boolean allowNoSpare) {}
