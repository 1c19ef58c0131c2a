package io.raftkms.chaos.simulation;

import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.daemon.chain.KeyVotes;
import io.raftkms.signer.marks.confirm.ConfirmationOutcome;
import io.raftkms.signer.marks.confirm.ConfirmationRule;
import io.raftkms.signer.marks.exit.ExitRule;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.RestoredKey;
import io.raftkms.signer.marks.plan.RecoveryRule;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.NodeStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A cluster as one member without Raft: the ledger, what its home says, and the confirmation of marks through RPC. */
final class Leader {
    final FirstMarks firstMarks;
    /** Present in a recovered cluster. */
    final Optional<RecoveryRule.OldKey> lost;
    /** Earlier ledgers that have the key. */
    final List<LedgerState> backups = new ArrayList<>();

    LedgerState ledger = LedgerState.EMPTY;

    private final KeyId key;
    private final KeyVotes votes;
    private final boolean grown;
    private Optional<RestoredKey> restored = Optional.empty();
    private long index;
    private Optional<ConfirmationRule.Attempt> attempt = Optional.empty();
    private long judgedHeight;

    Leader(KeyId key, int version, FirstMarks firstMarks, boolean grown, Optional<RecoveryRule.OldKey> lost) {
        this.key = key;
        this.votes = new KeyVotes(key);
        this.firstMarks = firstMarks;
        this.grown = grown;
        this.lost = lost;
        apply(new Command.FinalizeUpgrade(version));
    }

    ExitRule.Home home() {
        return new ExitRule.Home(
                false, restored.filter(one -> is(one::appliesTo)).isPresent(), lost.isPresent(), grown);
    }

    /** A single member starts from a copy of its home, and notices that. */
    void restore(LedgerState backup) {
        ledger = backup;
        if (!is(KeyState::sealed)) {
            submit(new Command.Distrust(key));
        }
        restored = state().map(RestoredKey::of);
        forgetAttempt();
    }

    Optional<KeyState> state() {
        return ledger.key(key);
    }

    boolean is(Predicate<KeyState> condition) {
        return state().filter(condition).isPresent();
    }

    HeightRoundStep mark() {
        return state().map(KeyState::mark).orElse(HeightRoundStep.ZERO);
    }

    /** Returns the ledger's reason if it refuses the command. */
    Optional<String> submit(Command command) {
        Answer answer = apply(command);
        if (answer instanceof Answer.EnrolmentRefused refused) {
            return Optional.of(refused.reason());
        }
        return answer instanceof Answer.Refused refused ? Optional.of(refused.reason()) : Optional.empty();
    }

    Decision reserve(Reservation request, long connection) {
        return ((Answer.Decided) apply(new Command.Reserve(key, request, connection))).decision();
    }

    Answer apply(Command command) {
        Transition step = ledger.apply(new Entry(ledger.version(), command), ++index);
        ledger = step.next();
        return step.answer();
    }

    void forgetAttempt() {
        attempt = Optional.empty();
    }

    /** When this leader began to watch the chain for the present mark. */
    Instant watchingSince() {
        return attempt.orElseThrow().first().began();
    }

    /** Reads the chain if a mark awaits its confirmation, and there is something new to judge. */
    Optional<ConfirmationOutcome> read(ModelRpc rpc, Instant now) {
        restored = restored.filter(one -> is(one::appliesTo));
        Optional<Long> since =
                state().filter(state -> !state.sealed() && !state.paused()).flatMap(KeyState::awaitsConfirmation);
        if (since.isEmpty()) {
            forgetAttempt();
            return Optional.empty();
        }
        if (!rpc.answers()
                || (rpc.height() == judgedHeight
                        && attempt.map(ConfirmationRule.Attempt::since).equals(since))) {
            return Optional.empty();
        }
        try {
            ChainRpc reader = rpc.reader();
            NodeStatus block = reader.current();
            judgedHeight = block.height();
            attempt = Optional.of(ConfirmationRule.Attempt.after(
                    attempt, since.get(), state().orElseThrow().seal(), now, block.height()));
            return Optional.of(ConfirmationRule.decide(
                    state().orElseThrow(),
                    attempt.get(),
                    new ConfirmationRule.NewestBlock(block.height(), block.time()),
                    votes.below(block, reader),
                    now));
        } catch (IOException pruned) {
            return Optional.empty();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(stopped);
        }
    }

    /** The key's state without log indexes, which differ after a repeated command. */
    String describe() {
        return state().map(state -> "mark " + state.mark().asMark()
                        + state.doubt().map(doubt -> ", trust " + doubt.trust()).orElse("")
                        + state.seal()
                                .map(seal -> (seal.lifted() ? ", was sealed at " : ", sealed at ")
                                        + seal.at().asMark())
                                .orElse("")
                        + state.pause().map(pause -> ", " + pause).orElse("")
                        + ", " + state.reservations().size() + " reserved")
                .orElse("not enrolled");
    }
}
