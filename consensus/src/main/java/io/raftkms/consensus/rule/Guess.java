package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;

/**
 * A reservation that a member makes in advance, for bytes that it expects the validator node to request. A guess does
 * not move the mark.
 *
 * <p>A guess belongs to a run: the lifetime of one member process. While the guess is open, only that run may sign the
 * bytes without another log entry. The run returns (withdraws) the guess when the node requests different bytes, and
 * never signs the guessed bytes after that. All other runs must assume that the guessed bytes were signed. The only
 * exception is a later run of the same member, which may return the guess if its durable record ({@code SignedGuesses})
 * proves that the guess was never signed.
 *
 * @param at the guessed position
 * @param member the id of the member that made the guess, as text
 * @param run identifies the run; chosen at random each time a member starts
 * @param number the sequence number of the guess within the run; never reused
 */
public record Guess(HeightRoundStep at, String member, long run, long number) {
    /**
     * The maximum number of open guesses per key. A node needs two at a time; the rest leaves room for the guesses of
     * runs that crashed.
     */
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
