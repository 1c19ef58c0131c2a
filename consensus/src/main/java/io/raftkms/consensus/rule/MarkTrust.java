package io.raftkms.consensus.rule;

/** Determines which requests may be signed while a mark is unconfirmed. The numbers are part of the stored format. */
public enum MarkTrust {
    /** Allows no signature. The key has signed here before, and another signer may have used it since then. */
    NONE(1),
    /**
     * Allows proposals and votes for blocks up to one height above the mark; see {@link Doubt}. Used when a key is
     * first enrolled from a state file or at a given height.
     */
    NEXT_BLOCK(2),
    /**
     * Like {@link #NEXT_BLOCK}, but also allows votes for nil. Used when the chain is new, or when an operator states
     * that the chain is halted and waiting for this validator.
     */
    WAITING_CHAIN(3),
    /**
     * Allows no signature, because the key was taken over without a state file. Neither the node's requests nor an
     * operator's statement can change that. Only a confirm command, the import of a state file or a lowering past a
     * seal ends this level. Since version 4.
     */
    WITHOUT_FILE(4),
    /**
     * Like {@link #NEXT_BLOCK}, but allows a proposal only after a vote for a block. Replaces that level when a node
     * asks for a height below the mark, because a node that catches up proposes at old heights. Since version 5.
     */
    NEXT_VOTE(5);

    private final int number;

    MarkTrust(int number) {
        this.number = number;
    }

    /**
     * Returns the trust level of a key's first mark. A key that is recovered from a lost cluster is enrolled as paused,
     * and therefore gets {@link #NONE}.
     */
    public static MarkTrust in(Enrolment enrolment, boolean paused) {
        if (paused) {
            return NONE;
        }
        return switch (enrolment) {
            case Enrolment.NewChain _ -> WAITING_CHAIN;
            case Enrolment.Floor _ -> NEXT_BLOCK;
        };
    }

    /** Whether this level allows any signature above the mark before the mark is confirmed. */
    public boolean allowsSigning() {
        return switch (this) {
            case NEXT_BLOCK, NEXT_VOTE, WAITING_CHAIN -> true;
            case NONE, WITHOUT_FILE -> false;
        };
    }

    /** The level that the operator's command set, before a node's requests changed it. */
    public MarkTrust initial() {
        return this == NEXT_VOTE ? NEXT_BLOCK : this;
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
