package io.raftkms.consensus.rule;

import java.util.Objects;

/**
 * Refused requests for heights beyond the jump limit of a confirmed mark. A validator that returns to the active set
 * asks for such heights, and so does a stray node on a fork. The mark follows once the chain has confirmed the height:
 * by {@link NodeEvidence} among these requests, or by a confirm command.
 *
 * <p>Every change of the mark ends a jump. So only a jump can be confirmed during which nothing was signed.
 *
 * @param since the log index of the first such request; a confirm command names it
 * @param height the height of the last such request
 * @param seen what these requests have shown
 */
public record Jump(long since, long height, NodeEvidence seen) {
    public Jump {
        Objects.requireNonNull(seen, "seen");
        if (since < 1 || height < 1) {
            throw new IllegalArgumentException("the log index and the height of a jump must be at least 1");
        }
    }
}
