package io.raftkms.signer.marks.confirm;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * How long a chain took for the first blocks after a key's last vote. A rollback leaves a long gap there, because the
 * discarded blocks took their time too. The gate finds a rollback before a takeover, but cannot if the node is already
 * stopped. So a mark without a state file is confirmed only when the chain has passed every height that fits into the gap.
 * A halt for an upgrade leaves the same gap, so only the operator can tell the two apart.
 *
 * @param lastVote the height of the key's last vote in a block
 * @param length from that block to the block {@value #BLOCKS} heights later
 * @param usual the mean interval of the blocks before the vote
 */
@NullMarked
public record Standstill(long lastVote, Duration length, Duration usual) {
    /** A header has the time of the votes for the block before it, and the key may have missed the last old block. */
    public static final int BLOCKS = 3;

    /** For rounds that the stopped validator should have proposed. A rollback stops a chain for longer. */
    public static final Duration SLOW_ROUNDS = Duration.ofSeconds(10);

    /** A mark further above the chain is the operator's own answer to a rollback. */
    private static final long NEAR = 10;

    /** Whether the mark was taken from the chain's height, and so may be below the key's discarded votes. */
    public static boolean mayMatter(KeyState key, long newest) {
        boolean typed = key.unused()
                && key.mark().endsHeight()
                && key.doubt().filter(doubt -> doubt.trust() == MarkTrust.NONE).isPresent();
        // A key that returns at its seal has that mark without the operator's choice.
        boolean atSeal = key.seal().filter(seal -> seal.at().equals(key.mark())).isPresent();
        return (key.lacksStateFile() || typed) && (atSeal || key.mark().height() - newest <= NEAR);
    }

    /** The greatest height that the chain can have discarded. The outage itself may have been short, so the whole gap counts. */
    public long discardedUpTo() {
        return length.compareTo(SLOW_ROUNDS) <= 0
                ? lastVote
                : lastVote + length.toMillis() / Math.max(1, usual.toMillis());
    }
}
