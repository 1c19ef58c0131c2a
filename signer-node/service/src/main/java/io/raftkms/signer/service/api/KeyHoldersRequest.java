package io.raftkms.signer.service.api;

import java.util.List;

/**
 * Asks who would receive a key, and who has these keys already.
 *
 * @param publicKeys in hex
 * @param chains ids of defined chains, whose keys are added; null for all that are not removed
 */
public record KeyHoldersRequest(List<String> publicKeys, List<String> chains) {}
