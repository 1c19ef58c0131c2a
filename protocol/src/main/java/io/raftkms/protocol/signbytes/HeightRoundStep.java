package io.raftkms.protocol.signbytes;

/**
 * A position in a chain's consensus: height, round and step, compared in this order.
 *
 * @param height 0 (nothing signed) or the block height, from 1
 * @param round round within the height, from 0
 * @param step step within the round
 */
public record HeightRoundStep(long height, int round, Step step) implements Comparable<HeightRoundStep> {

    /** The lowest position, below every one that can be signed. */
    public static final HeightRoundStep ZERO = new HeightRoundStep(0, 0, Step.NONE);

    public HeightRoundStep {
        if (height < 0 || round < 0) {
            throw new IllegalArgumentException("height and round must not be negative: " + height + "/" + round);
        }
    }

    /** The last position of a height: every round and step of that height is at or below it. */
    public static HeightRoundStep endOf(long height) {
        return new HeightRoundStep(height, Integer.MAX_VALUE, Step.PRECOMMIT);
    }

    /** Whether this is the last position of its height. */
    public boolean endsHeight() {
        return equals(endOf(height));
    }

    /** The lowest height that has a position above this one. */
    public long nextHeight() {
        return endsHeight() ? height + 1 : height;
    }

    /**
     * This position as a high-water mark in a message. The end of a height comes from an operator's floor or a new
     * chain, not from a signature, so only the height is shown: {@code height 12}.
     */
    public String asMark() {
        return endsHeight() ? "height " + height : toString();
    }

    @Override
    public int compareTo(HeightRoundStep other) {
        if (height != other.height) {
            return Long.compare(height, other.height);
        }
        return round != other.round ? Integer.compare(round, other.round) : step.compareTo(other.step);
    }

    /** For example {@code 12/0/prevote}. */
    @Override
    public String toString() {
        return height + "/" + round + "/" + step;
    }
}
