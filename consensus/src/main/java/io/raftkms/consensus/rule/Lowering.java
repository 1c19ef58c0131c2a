package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.nio.charset.StandardCharsets;

/**
 * Records that an operator lowered a mark.
 *
 * @param index the log index of the command, which shows whether one state is later than another
 * @param from the old mark
 * @param to the new mark, which is below the old mark
 * @param forgotRecent whether the reservations were forgotten
 * @param reason the reason as the operator typed it
 */
public record Lowering(long index, HeightRoundStep from, HeightRoundStep to, boolean forgotRecent, String reason) {
    /** Enough for a sentence and a link. */
    public static final int MAX_REASON_CHARACTERS = 200;

    public Lowering {
        if (index < 1) {
            throw new IllegalArgumentException("the log index of a lowering must be at least 1, not " + index);
        }
        if (to.compareTo(from) >= 0) {
            throw new IllegalArgumentException("cannot lower a mark from " + from + " to " + to);
        }
        requireReason(reason);
    }

    /** @throws IllegalArgumentException if the text is not a single line of 1-200 characters that UTF-8 can encode */
    public static void requireReason(String reason) {
        if (reason.isBlank() || reason.length() > MAX_REASON_CHARACTERS) {
            throw new IllegalArgumentException(
                    "the reason must have 1-" + MAX_REASON_CHARACTERS + " characters, not " + reason.length());
        }
        boolean oneLine = StandardCharsets.UTF_8.newEncoder().canEncode(reason);
        for (int i = 0; i < reason.length(); i++) {
            oneLine &= !Character.isISOControl(reason.charAt(i));
        }
        if (!oneLine) {
            throw new IllegalArgumentException("the reason must be a single line of valid Unicode");
        }
    }
}
