package io.raftkms.signer.marks.plan;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The finding of {@link OpenHeightRule}: why a key may sign at a height where it may already have voted. */
@NullMarked
sealed interface Ground {
    /** @param unread the nodes that could not contradict the file */
    record StateFile(List<String> unread) implements Ground {}

    /**
     * @param unheard the voting power of the other validators whose votes the node does not show
     * @param total the voting power of all validators
     */
    record NetworkHeard(long unheard, long total, boolean soleValidator) implements Ground {}

    /** @param unchecked what the operator's word replaces */
    record OperatorsWord(String unchecked) implements Ground {}

    /** Another rule or the asked member has found the evidence, or the mark is handed on within the ledger. */
    record Settled() implements Ground {}

    /** There is no ground, so the key must not sign at that height. */
    record Missing(Gap gap, String observed) implements Ground {}

    /** Why the network does not count as heard. */
    enum Gap {
        NODE_AHEAD,
        /** A node answers, but does not show its votes. */
        VOTES_HIDDEN,
        NODE_UNREAD,
        VALIDATORS_UNREAD,
        /** With an initial height above 1, no node lists the validators before the first block. */
        NO_BLOCK,
        TOO_FEW_VOTES,
        STILL_CHANGING
    }
}
