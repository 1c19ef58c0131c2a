package io.raftkms.signer.marks.rpc;

import java.time.Duration;

/**
 * What commands and the status both mean by a halted chain: its next block is {@linkplain #overdueAfter overdue}, and the
 * votes of a node do not {@linkplain #explainsQuiet explain} why.
 *
 * <p>They differ on purpose in the evidence that they need. A command's answer lets a key sign with {@code --chain-waits},
 * and also warns before a mark that would keep the chain halted. The status only informs.
 *
 * <table>
 * <caption>Evidence of a halt</caption>
 * <tr><td><th>a command<th>the status
 * <tr><td>watches<td>2 to 30 s, while an operator waits<td>10 s to 2 min, so that no alert flaps
 * <tr><td>the usual interval is<td>the mean, from two headers<td>the median, from the headers that it has seen
 * <tr><td>without {@code /consensus_state}<td>never finds a halt<td>finds one if blocks used to come regularly
 * </table>
 */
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
