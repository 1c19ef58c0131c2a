package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * What a member has of one key, in its own configuration or among its pushed keys. It contains no secret.
 *
 * @param address of the key
 * @param place the file or device, for messages
 * @param inFile whether the whole key is in a file, from which it can be pushed
 * @param threshold null for a whole key
 * @param index of the share; 0 for a whole key, and for a share file without a share
 * @param publicShares in hex; one for each generation of the share, the newest first
 * @param splitId of the split that pushed the share; null for any other key
 * @param problem why the file cannot be opened; null if it can
 */
public record KeyHolding(
        String address,
        String place,
        boolean inFile,
        Integer threshold,
        int index,
        List<String> publicShares,
        String splitId,
        String problem) {}
