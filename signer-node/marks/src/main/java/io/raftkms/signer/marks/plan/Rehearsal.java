package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.rule.KnownVersions;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a copy of the ledger does with a command, so that no rule repeats a decision of the ledger.
 *
 * @param next the ledger afterward
 */
@NullMarked
public record Rehearsal(Command command, Answer answer, LedgerState next) {
    /** No answer depends on the index. */
    private static final long INDEX = 1;

    /** A follower can plan before it has applied the log's migration, which comes before every command. */
    public static Rehearsal of(LedgerState ledger, Command command) {
        Command migration = new Command.FinalizeUpgrade(KnownVersions.oldestWritten());
        LedgerState now =
                ledger.apply(new Entry(ledger.version(), migration), INDEX).next();
        Transition step = now.apply(new Entry(now.version(), command), INDEX);
        return new Rehearsal(command, step.answer(), step.next());
    }

    /** The ledger's reason, if this answer is a refusal. */
    public static Optional<String> refusal(Answer answer) {
        return switch (answer) {
            case Answer.EnrolmentRefused refused -> Optional.of(refused.reason());
            case Answer.Refused refused -> Optional.of(refused.reason());
            case Answer.Done _,
                    Answer.Decided _,
                    Answer.Guessed _,
                    Answer.Returned _,
                    Answer.Enrolled _,
                    Answer.Raised _,
                    Answer.Lowered _,
                    Answer.Sealed _,
                    Answer.Defined _,
                    Answer.Rotated _,
                    Answer.Confirmed _,
                    Answer.Unsealed _,
                    Answer.Pauses _,
                    Answer.Upgraded _ -> Optional.empty();
        };
    }

    /** Present if the ledger's real answer ends the plan. The rest of an enrollment must not follow someone else's. */
    public Optional<String> whyOvertaken(Answer real) {
        boolean overtaken = real instanceof Answer.Enrolled now
                && answer instanceof Answer.Enrolled planned
                && now.already() != planned.already();
        return overtaken ? Optional.of("another command has enrolled the key") : refusal(real);
    }

    Optional<String> refusal() {
        return refusal(answer);
    }
}
