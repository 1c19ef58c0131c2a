package io.raftkms.consensus.rule;

/**
 * The reasons why the rule refuses a request; see the table in {@link DoubleSignRule}. The number is part of peer
 * messages: never change or reuse it.
 */
public enum RefusalReason {
    /** The key is not enrolled on this chain: {@code state init} or {@code state import} enrolls it. */
    NOT_ENROLLED(1),
    /** The key no longer signs here, because it was sealed and exported to another signer. */
    SEALED(2),
    /** An operator paused the key for this height. */
    PAUSED(3),
    /** Different bytes are already reserved at this position. */
    CONFLICT(4),
    HEIGHT_REGRESSION(5),
    ROUND_REGRESSION(6),
    STEP_REGRESSION(7),
    /** The request is so far above the mark that the chain must confirm the height first. */
    BEYOND_JUMP_LIMIT(8),
    /** The sign bytes are not those of a vote or proposal on this chain at the stated position. */
    MALFORMED(9),
    /** The mark came from an operator or a file, and the chain has not confirmed it yet. */
    UNCONFIRMED(10),
    /** A member reserved a different vote at this position as a guess, and may have signed it. */
    GUESSED(11);

    private final int number;

    RefusalReason(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /**
     * The reason with this number.
     *
     * @throws IllegalArgumentException if no reason has the number
     */
    public static RefusalReason ofNumber(int number) {
        for (RefusalReason reason : values()) {
            if (reason.number == number) {
                return reason;
            }
        }
        throw new IllegalArgumentException("unknown refusal reason " + number);
    }
}
