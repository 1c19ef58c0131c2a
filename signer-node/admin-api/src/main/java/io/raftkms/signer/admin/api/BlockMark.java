package io.raftkms.signer.admin.api;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What the commit of one block shows about the validator. The order is that of importance: if several keys of a chain
 * have different marks for a block, the last one stands for the chain. The symbols are final, because members of two
 * releases exchange them.
 */
@NullMarked
public enum BlockMark {
    /** The validator was not in the set, so it had no vote to give. */
    OUTSIDE('-'),
    /** The commit has the validator's precommit for the block. */
    SIGNED('.'),
    /** As {@link #SIGNED}, and the cluster signed the first proposal of this block. */
    PROPOSED('P'),
    /** The commit has the validator's precommit for nil. */
    NIL('n'),
    /** The commit was not read, or did not tell. */
    NOT_SEEN('?'),
    /** The final commit has no precommit of the validator. */
    MISSED('X');

    private final char symbol;

    BlockMark(char symbol) {
        this.symbol = symbol;
    }

    /** In JSON and in the terminal. */
    public char symbol() {
        return symbol;
    }

    /** Whether the commit has a precommit of the validator. */
    public boolean hasVote() {
        return this == SIGNED || this == PROPOSED || this == NIL;
    }

    /** A symbol of a later release counts as not seen. */
    static BlockMark of(char symbol) {
        return Stream.of(values())
                .filter(mark -> mark.symbol == symbol)
                .findFirst()
                .orElse(NOT_SEEN);
    }
}
