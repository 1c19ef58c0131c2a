package io.raftkms.signer.admin.api;

import io.raftkms.consensus.message.Advice;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What the cluster knows about the Horcrux from which a key comes.
 *
 * @param left the members whose cosigner was recently seen without its shard, on disk and in memory
 * @param needed how many cosigners must be in that state; 0 as long as no cosigner's configuration was read
 */
@NullMarked
public record HorcruxCosigners(List<String> left, int needed) {
    public HorcruxCosigners {
        left = List.copyOf(left);
    }

    /** Whether too few cosigners can still have their shard to sign. */
    public boolean isBelowThreshold() {
        return needed > 0 && left.size() >= needed;
    }

    /** What to do on each remaining cosigner's host. */
    public Advice howToLeave(String chainId) {
        return Advice.of("On every cosigner, move the shard of " + chainId + " away, and restart Horcrux.");
    }
}
