package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.DurationText;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The offer to wait until a chain has passed the mark. It comes before any advice to lower the mark, because waiting
 * signs no height twice. The status and the commands use the same words.
 *
 * @param chainHeight the height of the chain's newest block
 * @param markHeight the height of the mark
 * @param blockInterval the measured time between two blocks; empty if it is unknown
 */
@NullMarked
public record WaitForMark(long chainHeight, long markHeight, Optional<Duration> blockInterval) {
    /** How many blocks the chain must make to reach the mark; 0 if it has reached the mark. */
    public long blocks() {
        return Math.max(0, markHeight - chainHeight);
    }

    /**
     * About how long these blocks take, in whole seconds; empty if the block interval is unknown. Each proposal that the
     * validator misses adds a round.
     */
    public Optional<Duration> time() {
        // A mistyped mark can be so high that the exact product overflows.
        return blockInterval
                .map(Duration::toMillis)
                .filter(millis -> millis > 0)
                .map(millis -> Duration.ofSeconds((long) Math.ceil((double) blocks() * millis / 1000)));
    }

    /** The offer as advice: it begins in lower case, and has no final period. */
    public String advice() {
        return "wait " + remaining();
    }

    /** The offer as full sentences, for a command's output. */
    public String sentences() {
        return "You can wait " + remaining() + ".";
    }

    private String remaining() {
        return "until the chain has passed the mark at height " + markHeight + ", which takes "
                + blocks() + (blocks() == 1 ? " block" : " blocks")
                + time().map(time -> " (about " + DurationText.of(time) + " at the usual pace)")
                        .orElse("")
                + ". Signing then resumes by itself. Until then the validator misses every block, which can get it"
                + " jailed";
    }
}
