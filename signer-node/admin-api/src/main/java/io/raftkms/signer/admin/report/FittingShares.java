package io.raftkms.signer.admin.report;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A threshold key, as the members that answer report it together.
 *
 * @param publicKey lower-case hex
 * @param chains the chains for which members have the key
 * @param generation of the shares that fit; 0 if no member has a share
 * @param fitting the members that take part in the cluster now, and whose shares fit together
 * @param unfinished the members that still have shares of several generations
 * @param formerHolders removed members whose shares still fit a share of a present member
 */
@NullMarked
public record FittingShares(
        String publicKey,
        String address,
        List<String> chains,
        int threshold,
        long generation,
        List<String> fitting,
        List<String> unfinished,
        List<String> formerHolders) {

    /** How many more shares fit than a signature needs; negative if too few do. */
    public int spare() {
        return fitting.size() - threshold;
    }

    /** The members whose shares fit, without this one. */
    public List<String> without(String member) {
        return fitting.stream().filter(name -> !name.equals(member)).toList();
    }
}
