package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.signer.admin.api.EnrolmentReport;

/** Asks a copy of the ledger what it would do with a command, so that no rule repeats a decision of the ledger. */
public final class Rehearsal {
    /** No answer depends on the index. */
    private static final long INDEX = 1;

    private Rehearsal() {}

    /** A follower can plan before it has applied the log's migration, which comes before every command. */
    public static Transition of(LedgerState ledger, Command command) {
        Command migration = new Command.FinalizeUpgrade(KnownVersions.oldestWritten());
        LedgerState now =
                ledger.apply(new Entry(ledger.version(), migration), INDEX).next();
        return now.apply(new Entry(now.version(), command), INDEX);
    }

    /**
     * Reports the ledger's answer to an enrollment, a raise or an unsealing.
     *
     * @param file the program whose state file gave the mark; null if there is none
     * @throws CommandException if the ledger has refused
     */
    public static EnrolmentReport report(KeyId key, Answer answer, String file, String note, MessageCode refusal) {
        if (answer instanceof Answer.Enrolled enrolled) {
            return EnrolmentReport.done(key, enrolled.mark(), EnrolmentReport.ENROL, enrolled.already(), file, note);
        }
        if (answer instanceof Answer.Raised raised) {
            return EnrolmentReport.done(key, raised.mark(), EnrolmentReport.RAISE, raised.already(), file, note);
        }
        if (answer instanceof Answer.Unsealed unsealed) {
            return EnrolmentReport.done(key, unsealed.mark(), EnrolmentReport.UNSEAL, false, file, note);
        }
        if (answer instanceof Answer.EnrolmentRefused refused) {
            throw new CommandException(MessageCode.ENROLMENT_REFUSED, refused.reason());
        }
        throw new CommandException(refusal, ((Answer.Refused) answer).reason());
    }
}
