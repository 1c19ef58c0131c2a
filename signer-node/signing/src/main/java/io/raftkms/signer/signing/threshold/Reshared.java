package io.raftkms.signer.signing.threshold;

import java.util.List;
import java.util.Map;

/**
 * The plan and progress of a refresh, repair or resharing of one key. Members are identified by name.
 *
 * @param missing how many more holders must consent; 0 if the holders have their shares
 * @param generation the generation of the new shares, or of the current shares if none were created
 * @param threshold the planned threshold
 * @param holders the planned holders, with the index of each share
 * @param newcomers the id and address of each planned holder that had no matching share
 * @param dealers the members that have consented or dealt; empty if the shares already matched the request
 * @param absent the unreachable members, which receive their share when they return
 * @param settled whether every holder has the planned share and no other share
 */
public record Reshared(
        int missing,
        long generation,
        int threshold,
        Map<String, Integer> holders,
        List<String> newcomers,
        List<String> dealers,
        List<String> absent,
        boolean settled) {}
