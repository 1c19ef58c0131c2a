package io.raftkms.consensus.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Answer;
import java.util.Optional;

/** The outcome of a submitted command. */
public sealed interface Submission {
    /**
     * The command was committed, and applied on this member.
     *
     * @param times when the entry reached each step; empty if not measured
     */
    record Applied(Answer answer, long term, long index, Optional<Times> times) implements Submission {
        /** Creates an outcome without times. */
        public Applied(Answer answer, long term, long index) {
            this(answer, term, index, Optional.empty());
        }
    }

    /**
     * The times at which an entry reached each step, from {@link System#nanoTime}.
     *
     * @param appended when the entry was passed to the log
     * @param committed when this member began to apply the entry, which is as soon as it knew that the entry was
     *     committed
     */
    record Times(long appended, long committed) {}

    /**
     * It is unknown whether the command was committed; it may still be, unless {@code neverAppended}. Submit the same
     * bytes again to the current leader.
     *
     * @param leader the current leader, if known
     * @param neverAppended whether the command definitely did not reach the log
     */
    record NoOutcome(String reason, Optional<MemberId> leader, boolean neverAppended) implements Submission {}
}
