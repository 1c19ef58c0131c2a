package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;

/// Applies [Command.Rotate]. The first matching row applies.
///
/// A rotation from an old to a new key:
///
/// | # | state                       | answer             | change                                                    |
/// |---|-----------------------------|--------------------|-----------------------------------------------------------|
/// | 1 | the ledger has a version    | refused            | none                                                      |
/// |   | without rotations           |                    |                                                           |
/// | 2 | the new key is sealed, or   | refused            | none                                                      |
/// |   | the old key is not enrolled |                    |                                                           |
/// | 3 | the old key is sealed, and  | already rotated    | none                                                      |
/// |   | the new key is enrolled     |                    |                                                           |
/// | 4 | the old key is sealed       | refused: another   | none                                                      |
/// |   |                             | signer has taken   |                                                           |
/// |   |                             | over the validator |                                                           |
/// | 5 | the new key is enrolled     | rotated            | the old key is sealed; the new key keeps its own state    |
/// | 6 | the ledger is full          | refused            | none                                                      |
/// | 7 | otherwise                   | rotated            | the old key is sealed; the new key is enrolled at the old |
/// |   |                             |                    | key's mark, and inherits its pause                        |
///
/// The new key's mark is confirmed only if the old key's mark is confirmed. An unconfirmed mark can mean that this
/// ledger is an old copy, and the lost original may have rotated and signed with the new key.
final class Rotation {
    private Rotation() {}

    static Transition apply(LedgerState state, Command.Rotate command, long index) {
        if (state.version() < command.firstVersion()) {
            return refused(state, "a ledger of version " + state.version() + " does not support key rotation");
        }
        Optional<KeyState> found = state.key(command.key());
        Optional<KeyState> known = state.key(command.successorId());
        if (found.isEmpty() || known.filter(KeyState::sealed).isPresent()) {
            return refused(state, found.isEmpty() ? "the old key is not enrolled" : "the new key is sealed");
        }
        KeyState old = found.get();
        if (old.sealed()) {
            return known.map(next -> new Transition(state, new Answer.Rotated(next.mark(), true), Optional.empty()))
                    .orElseGet(() -> refused(state, "the old key is sealed, so another signer may hold both keys"));
        }
        if (known.isEmpty() && state.keys().size() >= LedgerState.MAX_KEYS) {
            return refused(state, "the ledger is full: " + LedgerState.MAX_KEYS + " keys are enrolled");
        }
        KeyState next = known.orElseGet(() -> successor(old, command, state.since(index)));
        Optional<MarkMove> first = known.isPresent()
                ? Optional.empty()
                : Optional.of(new MarkMove(next.key(), next.mark(), ByteString.EMPTY, MarkMoveKind.ENROL));
        return new Transition(state.with(old.closed()).with(next), new Answer.Rotated(next.mark(), false), first);
    }

    private static KeyState successor(KeyState old, Command.Rotate command, long since) {
        Enrolment enrolment = old.mark().height() == 0
                ? new Enrolment.NewChain(1)
                : new Enrolment.Floor(old.mark(), Optional.empty());
        KeyState next = KeyState.enrolled(command.successorId(), enrolment).with(old.pause());
        if (old.doubt().isEmpty() && !command.usedElsewhere()) {
            return next;
        }
        return next.doubted(old.lacksStateFile() ? MarkTrust.WITHOUT_FILE : MarkTrust.NONE, since);
    }

    private static Transition refused(LedgerState state, String reason) {
        return new Transition(state, new Answer.Refused(reason, HeightRoundStep.ZERO), Optional.empty());
    }
}
