package io.raftkms.signer.signing.threshold;

import java.util.List;
import java.util.Map;

/**
 * The plan of a refresh, repair or resharing of one key, and how far it has got. Members are given by name.
 *
 * @param missing how many more holders must consent; 0 if the holders have their shares
 * @param generation of the new shares; of the present ones if none were made
 * @param threshold of the plan
 * @param holders of the plan, with the index of each share
 * @param newcomers the id and address of each holder of the plan that had no share that fits
 * @param dealers the members that have consented or dealt; empty if the shares were as wanted already
 * @param absent the members that did not answer, and get their share when they are back
 * @param settled whether every holder has the planned share and no other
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
