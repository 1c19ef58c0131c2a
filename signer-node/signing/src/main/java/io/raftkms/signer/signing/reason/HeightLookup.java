package io.raftkms.signer.signing.reason;

import io.raftkms.consensus.message.Placeholder;
import org.jspecify.annotations.NullMarked;

/**
 * The check before an advised command that lets a key sign at a height where it may have voted.
 *
 * <p>A restored node without peers waits at a height that the chain has already decided, and looks like a halted chain.
 * Only the operator can tell them apart, and a command takes {@code --height} as the result of that check. So such a command
 * is never printed with a height that a node has reported. It has {@link Placeholder#HEIGHT}, and this text comes before it.
 */
@NullMarked
public final class HeightLookup {
    private HeightLookup() {}

    /** For a command that takes the chain's newest block, if the chain seems to wait at this height. */
    public static String ofBlockBefore(long open) {
        return of(open, open - 1);
    }

    /** For a command that takes the position of a vote at this height. */
    public static String ofVoteAt(long open) {
        return of(open, open);
    }

    /** Asks for the newest block, because an explorer with a pruned node does not find an old block either. */
    private static String of(long open, long argument) {
        return "A node can be stuck at an earlier height than the chain, so look up the chain in a block explorer."
                + " Continue only if its newest block is " + (open - 1) + ", or if it has no block yet. Replace "
                + Placeholder.HEIGHT + " with " + argument + ". ";
    }
}
