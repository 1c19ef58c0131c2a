package io.raftkms.signer.admin.api;

import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Optional;

/** Where a key's mark is to come from. */
public sealed interface Claim {
    /** A claim that sets the mark, and that a command can send in a {@link PlanRequest}. */
    sealed interface NewMark extends Claim {}

    /** A first mark on the operator's word: a new chain, or a position. */
    record FirstMark(Enrolment enrolment) implements NewMark {}

    /**
     * The state files of the signer that had the key.
     *
     * @param mayRaise whether they may raise the mark of a key that already signs here
     */
    record FromFiles(List<SignerFile> files, boolean mayRaise) implements NewMark {}

    /**
     * The chain's height, which only RPC can confirm.
     *
     * @param stated the height that the operator has given in advance
     */
    record ChainHeight(Optional<Long> stated) implements NewMark {}

    /**
     * A higher mark for an enrolled key.
     *
     * @param at empty for the height at which the chain waits
     */
    record HigherMark(Optional<HeightRoundStep> at) implements NewMark {}

    /** The mark still holds after a pause. */
    record Resumption() implements Claim {}

    /** The mark comes from a lost cluster, or from the key that a rotation replaces. */
    record Inheritance() implements Claim {}
}
