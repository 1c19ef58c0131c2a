package io.raftkms.signer.marks.rpc;

import java.time.Duration;

/// What commands and the status both mean by a halted chain: its next block is [overdue][#overdueAfter], and the votes
/// of a node do not [explain][#explainsQuiet] why.
///
/// They differ on purpose in the evidence that they need. A command's answer lets a key sign with `--chain-waits`, and
/// also warns before a mark that would keep the chain halted. The status only informs.
///
/// Evidence of a halt:
///
/// |                            | a command                          | the status                                    |
/// |----------------------------|------------------------------------|-----------------------------------------------|
/// | watches                    | 2 to 30 s, while an operator waits | 10 s to 2 min, so that no alert flaps         |
/// | the usual interval is      | the mean, from two headers         | the median, from the headers that it has seen |
/// | without `/consensus_state` | never finds a halt                 | finds one if blocks used to come regularly    |
public final class HaltRule {
    /** A header's time is about one block older than the block, and a round that fails takes another few. */
    private static final int INTERVALS_UNTIL_OVERDUE = 5;

    private HaltRule() {}

    /** The age of the newest block from which the next one is overdue, on a chain with this usual block interval. */
    public static Duration overdueAfter(Duration interval) {
        return interval.multipliedBy(INTERVALS_UNTIL_OVERDUE);
    }

    /**
     * Whether a node shows that the chain runs although no block has come: the node has not begun the next height, as on a
     * chain without empty blocks, or is already past it.
     *
     * @param newest height of the newest block that was seen
     */
    public static boolean explainsQuiet(ConsensusState state, long newest) {
        return state.isIdle() || state.height() - 1 > newest;
    }
}
