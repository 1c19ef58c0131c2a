package io.raftkms.consensus.rule;

/** What may be signed before the chain has confirmed a mark. The number is part of the log's format. */
public enum MarkTrust {
    /** Nothing: the key has signed here before, and another signer may have had it since. */
    NONE(1),
    /** Votes for blocks right above the mark: a first enrolment from a state file or at a height. */
    NEXT_BLOCK(2),
    /** Votes for nil too: the chain is new, or an operator says that it is halted and waits for this validator. */
    WAITING_CHAIN(3),
    /**
     * Nothing, and neither the node's requests nor an operator's word change that: the key was taken over without a
     * state file. It lasts until a confirm command, or until such a file is imported. From version 4 on.
     */
    WITHOUT_FILE(4);

    private final int number;

    MarkTrust(int number) {
        this.number = number;
    }

    /** What the first mark of a key allows. A key that returns from a lost cluster is enrolled as paused. */
    public static MarkTrust in(Enrolment enrolment, boolean paused) {
        if (paused) {
            return NONE;
        }
        return enrolment instanceof Enrolment.NewChain ? WAITING_CHAIN : NEXT_BLOCK;
    }

    /** Whether anything is signed above such a mark before it is confirmed. */
    public boolean allowsSigning() {
        return this == NEXT_BLOCK || this == WAITING_CHAIN;
    }

    public int number() {
        return number;
    }

    /** @throws IllegalArgumentException if no value has the number */
    public static MarkTrust ofNumber(int number) {
        for (MarkTrust trust : values()) {
            if (trust.number == number) {
                return trust;
            }
        }
        throw new IllegalArgumentException("unknown mark trust level " + Integer.toUnsignedString(number));
    }
}
