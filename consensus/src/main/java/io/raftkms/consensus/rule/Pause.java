package io.raftkms.consensus.rule;

import java.util.OptionalLong;

/**
 * Stops a key from signing until it is resumed. A pause covers either all heights, or all heights starting at a given
 * height.
 *
 * @param fromHeight the first height that is not signed, at least 1; empty for every height
 * @param copiedKey whether another signer was seen using the key. If so, the mark becomes unconfirmed when the key is
 *     resumed; see {@link Doubt}
 * @param recovery whether the key has been paused since its recovery from a lost cluster, and for no other reason
 */
public record Pause(OptionalLong fromHeight, boolean copiedKey, boolean recovery) {
    /** The pause with which a recovered key is enrolled. */
    public static final Pause RECOVERY = new Pause(OptionalLong.empty(), false, true);

    public Pause {
        if (recovery && (copiedKey || fromHeight.isPresent())) {
            throw new IllegalArgumentException("the pause of a recovery has no height and no other cause");
        }
        if (fromHeight.isPresent() && fromHeight.getAsLong() < 1) {
            throw new IllegalArgumentException(
                    "the first height of a pause must be at least 1, not " + fromHeight.getAsLong());
        }
    }

    public Pause(OptionalLong fromHeight, boolean copiedKey) {
        this(fromHeight, copiedKey, false);
    }

    /** A pause by an operator. */
    public Pause(OptionalLong fromHeight) {
        this(fromHeight, false);
    }

    /**
     * Combines this pause with another; the stricter one applies. Only resuming makes a pause less strict. The result is
     * never the pause of a recovery, so the end of a recovery does not end it.
     */
    public Pause and(Pause other) {
        boolean copied = copiedKey || other.copiedKey;
        if (fromHeight.isEmpty() || other.fromHeight.isEmpty()) {
            return new Pause(OptionalLong.empty(), copied);
        }
        return new Pause(OptionalLong.of(Math.min(fromHeight.getAsLong(), other.fromHeight.getAsLong())), copied);
    }

    /** True if votes and proposals of this height are refused. */
    public boolean covers(long height) {
        return fromHeight.isEmpty() || height >= fromHeight.getAsLong();
    }
}
