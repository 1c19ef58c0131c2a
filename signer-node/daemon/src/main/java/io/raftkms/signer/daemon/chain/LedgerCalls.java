package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Calls of the ledger that wait for their outcome, for the thread that reads commits. */
final class LedgerCalls {
    private static final long LIMIT_SECONDS = 5;

    private final ClusterMember member;

    LedgerCalls(ClusterMember member) {
        this.member = member;
    }

    /** The ledger as this member has applied it; another member may have signed more already. */
    LedgerState applied() {
        return member.ledger();
    }

    /**
     * The ledger with everything that any member signed before this call. An entry of its own proves that: it comes
     * after all reservations that were committed before.
     *
     * @throws IOException if this member does not lead a majority
     */
    LedgerState complete() throws IOException, InterruptedException {
        submit(new Command.Noop());
        return member.ledger();
    }

    /**
     * Stops a key on all members until an operator resumes it.
     *
     * @throws IOException if it is not certain that the key is paused
     */
    void pause(KeyId key) throws IOException, InterruptedException {
        Pause pause = new Pause(OptionalLong.empty(), /* copiedKey= */ true);
        Answer answer = submit(new Command.Pause(new KeySelection.One(key), pause));
        if (answer instanceof Answer.Refused refused) {
            throw new IOException("the ledger refused the pause: " + refused.reason());
        }
    }

    /**
     * Lets a key sign nothing new at or below the end of a height. If the ledger refuses, the mark is there already, or
     * the key is sealed or no longer enrolled, so the same is true.
     *
     * @throws IOException if that is not certain
     */
    void raise(KeyId key, long height) throws IOException, InterruptedException {
        submit(new Command.Raise(key, new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty())));
    }

    /** @throws IOException if the outcome is unknown */
    Answer submit(Command command) throws IOException, InterruptedException {
        try {
            return switch (member.submit(command).get(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                case Submission.Applied applied -> applied.answer();
                case Submission.NoOutcome none ->
                    throw new IOException("the cluster did not confirm an entry: " + none.reason());
            };
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the cluster did not confirm an entry in time", e);
        }
    }
}
