package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;

/**
 * A reservation that a member made before the validator node asked for it, because it expects that the node will ask
 * for these bytes. The mark stays where it is.
 *
 * <p>While a guess is open, only the run that made it may sign the bytes without another log entry, and only that run
 * may return the guess. It does so when the node asks for other bytes, and never signs the guessed ones afterwards. For
 * everybody else, the guessed bytes count as signed.
 *
 * @param at the guessed position
 * @param member the id of the member that made the guess, as text
 * @param run drawn at random by each start of a member
 * @param number counts the guesses of the run; never used twice
 */
public record Guess(HeightRoundStep at, String member, long run, long number) {
    /** The most open guesses of a key. A node needs two at a time; the others are those of runs that died. */
    public static final int MOST_OPEN = 4;

    private static final int MAX_MEMBER_CHARACTERS = 64;

    public Guess {
        Objects.requireNonNull(at, "at");
        if (member.isEmpty() || member.length() > MAX_MEMBER_CHARACTERS) {
            throw new IllegalArgumentException(
                    "a member id must have 1-" + MAX_MEMBER_CHARACTERS + " characters, not " + member.length());
        }
    }
}
