package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Asks;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.RefusalReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The log of a random history. Each new entry is encoded, decoded, applied, and compared with {@link NaiveLedger}. */
final class CheckedLog {
    private final List<Entry> entries = new ArrayList<>();
    private final List<Transition> transitions = new ArrayList<>();
    private final EncodedAsks asks;
    private final NaiveLedger model;

    CheckedLog(EncodedAsks asks) {
        this.asks = asks;
        this.model = new NaiveLedger(asks);
    }

    Transition append(Entry submitted) {
        LedgerState before = state();
        Entry entry = throughCodec(submitted);
        entries.add(entry);
        require(entry.equals(submitted), "the codec changed the entry");
        Transition transition = before.apply(entry, size());
        transitions.add(transition);
        model.follow(entry, size(), transition);
        if (!accepted(transition.answer())) {
            require(transition.moved().isEmpty(), "a refused command moved a mark");
            require(
                    transition.next() == before || isEvidence(entry.command(), transition.answer(), before),
                    "a refused command changed the state");
        } else if (entry.command() instanceof Command.Reserve reserve) {
            ByteString bytes = Asks.released(((Answer.Decided) transition.answer()).decision())
                    .orElseThrow();
            MarkMove move = new MarkMove(reserve.key(), reserve.reservation().at(), bytes, MarkMoveKind.RESERVE);
            require(transition.moved().equals(Optional.of(move)), "the reservation was not reported as the new mark");
        }
        return transition;
    }

    int size() {
        return entries.size();
    }

    /** Indexes start at 1. */
    Entry entry(int index) {
        return entries.get(index - 1);
    }

    Transition transition(int index) {
        return transitions.get(index - 1);
    }

    LedgerState stateAfter(int index) {
        return index == 0 ? LedgerState.EMPTY : transition(index).next();
    }

    LedgerState state() {
        return stateAfter(size());
    }

    /** Whether a command was carried out, now or earlier. A request counts only if it made a new reservation. */
    static boolean accepted(Answer answer) {
        if (answer instanceof Answer.Decided decided) {
            return decided.decision() instanceof Decision.Reserve;
        }
        return !(answer instanceof Answer.Refused
                || answer instanceof Answer.EnrolmentRefused
                || answer.equals(new Answer.Guessed(false))
                || answer.equals(new Answer.Returned(false))
                || answer.equals(new Answer.Defined(false)));
    }

    /** Whether the ledger records the refused request as evidence of the chain's height. */
    private static boolean isEvidence(Command command, Answer answer, LedgerState state) {
        return answer instanceof Answer.Decided decided
                && decided.decision() instanceof Decision.Refuse refuse
                && (refuse.reason() == RefusalReason.UNCONFIRMED
                        || (refuse.reason() == RefusalReason.HEIGHT_REGRESSION && trustsNextBlock(command, state))
                        || (refuse.reason() == RefusalReason.BEYOND_JUMP_LIMIT && state.hasConfirmations()));
    }

    private static boolean trustsNextBlock(Command command, LedgerState state) {
        return state.version() >= 5
                && command instanceof Command.OnKey request
                && state.key(request.key())
                        .flatMap(KeyState::doubt)
                        .filter(doubt -> doubt.trust() == MarkTrust.NEXT_BLOCK)
                        .isPresent();
    }

    private static Entry throughCodec(Entry entry) {
        try {
            return CommandCodec.decode(CommandCodec.encode(entry));
        } catch (UnknownEntryException e) {
            throw new AssertionError(entry.toString(), e);
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }

    /** Lists the entries with their answers. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int index = 1; index <= size(); index++) {
            text.append(index).append(": ").append(entry(index));
            signBytes(entry(index).command())
                    .ifPresent(bytes -> text.append(' ').append(asks.content(bytes)));
            text.append("\n    ")
                    .append(index <= transitions.size() ? transition(index).answer() : "failed")
                    .append('\n');
        }
        return withoutBytes(text.toString());
    }

    /** Shortens each key to its chain, type and first byte, and leaves out sign bytes. */
    static String withoutBytes(String text) {
        return text.replaceAll("KeyId\\[chainId=(\\S+), \\S+type=(\\S+), .*?contents=\"\\\\(\\d+).*?\">]]", "$1/$2/$3")
                .replaceAll(", signBytes=<ByteString.*?\">", "");
    }

    private static Optional<ByteString> signBytes(Command command) {
        if (command instanceof Command.Reserve reserve) {
            return Optional.of(reserve.reservation().signBytes());
        }
        return command instanceof Command.Guess guess ? Optional.of(guess.signBytes()) : Optional.empty();
    }
}
