package io.raftkms.consensus.rule;

import java.util.Objects;

/**
 * Tracks requests that were refused because their height is beyond the jump limit of a confirmed mark. A validator that
 * returns to the active set requests such heights, but so does a stray node on a fork. The mark advances only after the
 * chain has confirmed the height, either through {@link NodeEvidence} from these requests or through a confirm command.
 *
 * <p>Any change of the mark discards the jump. A jump can therefore be confirmed only if nothing was signed since it
 * began.
 *
 * @param since the log index of the first refused request; a confirm command must quote this index
 * @param height the height of the last refused request
 * @param seen the evidence collected from the refused requests
 */
public record Jump(long since, long height, NodeEvidence seen) {
    public Jump {
        Objects.requireNonNull(seen, "seen");
        if (since < 1 || height < 1) {
            throw new IllegalArgumentException("the log index and the height of a jump must be at least 1");
        }
    }
}
