package io.raftkms.signer.service.api;

import io.raftkms.signer.signing.threshold.ThresholdKeys.Refreshed;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Repaired;

/**
 * One of the last three is present.
 *
 * @param address of the key, as CometBFT shows it
 * @param loweredTo the mark above which the member signs again
 */
public record SharesOutcome(String address, Refreshed refreshed, Repaired repaired, String loweredTo) {}
