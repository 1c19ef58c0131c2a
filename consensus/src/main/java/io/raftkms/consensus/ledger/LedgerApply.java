package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/// Applies an entry to the ledger. The result depends only on state and entry.
///
/// | #  | command           | state                              | answer     | change                                |
/// |----|-------------------|------------------------------------|------------|---------------------------------------|
/// | 1  | noop              | any                                | done       | none                                  |
/// | 2  | reserve           | [DoubleSignRule] says reserve      | decided:   | mark and reservation                  |
/// |    |                   |                                    | reserve    |                                       |
/// | 3  | reserve           | the rule says anything else        | decided:   | none, except that a request above an  |
/// |    |                   |                                    | the rule's | unconfirmed mark or beyond the jump   |
/// |    |                   |                                    | decision   | limit is recorded as evidence of the  |
/// |    |                   |                                    |            | chain's height, and that one below    |
/// |    |                   |                                    |            | the mark's height can lower the trust |
/// |    |                   |                                    |            | level to [MarkTrust#NEXT_VOTE]        |
/// | 4  | guess             | [DoubleSignRule#allowsGuess]       | guessed    | an open guess; the mark does not move |
/// | 5  | guess             | anything else                      | not taken  | none                                  |
/// | 6  | return            | that exact guess is open           | returned   | its bytes are no longer reserved      |
/// | 7  | return            | anything else                      | nothing to | none                                  |
/// |    |                   |                                    | return     |                                       |
/// | 8  | enroll            | key sealed                         | refused    | none                                  |
/// | 9  | enroll            | key enrolled, equal values         | already    | none                                  |
/// |    |                   |                                    | enrolled,  |                                       |
/// |    |                   |                                    | with the   |                                       |
/// |    |                   |                                    | current    |                                       |
/// |    |                   |                                    | mark       |                                       |
/// | 10 | enroll            | key enrolled, different values     | refused    | none                                  |
/// | 11 | enroll            | floor whose bytes are for a        | refused    | none                                  |
/// |    |                   | different chain or position        |            |                                       |
/// | 12 | enroll            | ledger already has the maximum     | refused    | none                                  |
/// |    |                   | number of keys                     |            |                                       |
/// | 13 | enroll            | key not enrolled                   | enrolled   | adds the key with an unconfirmed      |
/// |    |                   |                                    |            | first mark, paused if requested;      |
/// |    |                   |                                    |            | without a state file, the trust level |
/// |    |                   |                                    |            | is [MarkTrust#WITHOUT_FILE], and      |
/// |    |                   |                                    |            | since version 5 that pause is         |
/// |    |                   |                                    |            | [Pause#RECOVERY]                      |
/// | 14 | raise, lower,     | see [MarkCommands]                 |            |                                       |
/// |    | seal, unseal,     |                                    |            |                                       |
/// |    | confirm, distrust |                                    |            |                                       |
/// | 15 | rotate            | see [Rotation]                     |            |                                       |
/// | 16 | enroll, unseal,   | the key is also enrolled in its    | refused    | none                                  |
/// |    | rotate            | other form, which is not sealed or |            |                                       |
/// |    |                   | has a higher mark; see [TwinKeys]  |            |                                       |
/// | 17 | pause, resume     | selection contains no key          | refused    | none                                  |
/// | 18 | pause             | any                                | the keys   | the stricter of this pause and the    |
/// |    |                   |                                    |            | existing one                          |
/// | 19 | resume            | any                                | the keys   | ends the pause and discards earlier   |
/// |    |                   |                                    |            | evidence about the chain; the mark    |
/// |    |                   |                                    |            | becomes unconfirmed if another signer |
/// |    |                   |                                    |            | was seen using the key                |
/// | 20 | define            | the ledger has a version without   | refused    | none                                  |
/// |    |                   | definitions, or is full            |            |                                       |
/// | 21 | define            | the ledger already holds these     | taken      | none                                  |
/// |    |                   | bytes under this name              |            |                                       |
/// | 22 | define            | the command names the current      | taken      | the definition                        |
/// |    |                   | definition as the one to replace   |            |                                       |
/// | 23 | define            | anything else                      | not taken  | none                                  |
/// | 24 | finalize upgrade  | entries already have that version  | already    | none                                  |
/// |    |                   |                                    | upgraded   |                                       |
/// | 25 | finalize upgrade  | entries have an earlier version    | upgraded   | version of new entries; if the        |
/// |    |                   |                                    |            | upgrade introduces unconfirmed marks, |
/// |    |                   |                                    |            | the marks of keys that have signed    |
/// |    |                   |                                    |            | nothing here become unconfirmed       |
/// | 26 | finalize upgrade  | entries have a later version       | refused    | none                                  |
///
/// Unconfirmed marks ([Doubt]) require an entry of at least version [KnownVersions#firstWithUnconfirmedMarks()]. Jumps
/// and confirmations require a ledger of at least version [KnownVersions#firstWithConfirmations()].
final class LedgerApply {
    private LedgerApply() {}

    static Transition apply(LedgerState state, Entry entry, long index) {
        int version = entry.version();
        return switch (entry.command()) {
            case Command.Noop _ -> noMove(state, new Answer.Done());
            case Command.Reserve reserve -> reserve(state, version, reserve, index);
            case Command.Guess guess -> guess(state, version, guess);
            case Command.Return ended -> returnGuess(state, ended);
            case Command.Enrol enrol ->
                TwinKeys.guard(state, enrol.key(), enrol(state, version, enrol, index), Answer.EnrolmentRefused::new);
            case Command.Raise raise -> MarkCommands.raise(state, version, raise, index);
            case Command.Lower lower -> MarkCommands.lower(state, version, lower, index);
            case Command.Seal(KeyId key) -> MarkCommands.seal(state, key);
            case Command.Unseal unseal ->
                TwinKeys.guard(
                        state, unseal.key(), MarkCommands.unseal(state, version, unseal, index), Answer.Refused::new);
            case Command.Confirm confirm -> MarkCommands.confirm(state, confirm);
            case Command.Distrust(KeyId key) -> MarkCommands.distrust(state, version, key, index);
            case Command.Rotate rotate ->
                TwinKeys.guard(state, rotate.successorId(), Rotation.apply(state, rotate, index), Answer.Refused::new);
            case Command.Pause(KeySelection keys, Pause pause) -> change(state, keys, key -> paused(key, pause));
            case Command.Resume(KeySelection keys) -> change(state, keys, key -> resumed(key, state.since(index)));
            case Command.Define define -> define(state, define, index);
            case Command.FinalizeUpgrade(int next) -> upgrade(state, next, index);
        };
    }

    private static Transition reserve(LedgerState state, int version, Command.Reserve command, long index) {
        KeyId key = command.key();
        Reservation request = command.reservation();
        Optional<KeyState> before = state.key(key).map(known -> known.heard(request, command.connection()));
        Decision decision = DoubleSignRule.decide(version, before, request);
        Answer answer = new Answer.Decided(decision);
        if (before.isEmpty()) {
            return noMove(state, answer);
        }
        return switch (decision) {
            case Decision.Reserve(Reservation granted) -> {
                // If the position has an open guess, the granted bytes are the guessed bytes, not the requested bytes.
                KeyState next = asked(before.get(), granted, true, command.connection());
                MarkMove move = new MarkMove(key, granted.at(), granted.signBytes(), MarkMoveKind.RESERVE);
                yield new Transition(state.with(next), answer, Optional.of(move));
            }
            case Decision.Reuse _ -> noMove(state, answer);
            case Decision.Refuse refuse ->
                noMove(afterRefusal(state, version, command, before.get(), refuse.reason(), index), answer);
        };
    }

    /**
     * Records what a refused request shows about the chain.
     *
     * @param heard the state of the key on which the rule has decided
     */
    private static LedgerState afterRefusal(
            LedgerState state, int version, Command.Reserve command, KeyState heard, RefusalReason reason, long index) {
        KeyState known = state.key(command.key()).orElseThrow();
        return switch (reason) {
            case BEYOND_JUMP_LIMIT ->
                state.hasConfirmations()
                        ? state.with(known.jumped(command.reservation(), command.connection(), index))
                        : state;
            case HEIGHT_REGRESSION -> {
                if (Math.min(version, state.version()) < KnownVersions.firstWithLaggingNodes()) {
                    yield state;
                }
                KeyState next = known.askedForOldHeight();
                yield next.equals(known) ? state : state.with(next);
            }
            case UNCONFIRMED -> {
                KeyState next = asked(heard, command.reservation(), false, command.connection());
                yield next.equals(heard) ? state : state.with(next);
            }
            case NOT_ENROLLED, SEALED, PAUSED, MALFORMED, CONFLICT, ROUND_REGRESSION, STEP_REGRESSION, GUESSED -> state;
        };
    }

    private static KeyState asked(KeyState key, Reservation request, boolean reserved, long connection) {
        return key.doubt().isPresent() ? key.asked(request, reserved, connection) : key.reserved(request);
    }

    private static Transition guess(LedgerState state, int version, Command.Guess command) {
        Optional<KeyState> taken = state.key(command.key())
                .filter(key -> DoubleSignRule.allowsGuess(version, key, command.reservation()))
                .map(key -> key.guessed(command.guess(), command.reservation()));
        return noMove(taken.map(state::with).orElse(state), new Answer.Guessed(taken.isPresent()));
    }

    private static Transition returnGuess(LedgerState state, Command.Return command) {
        Optional<KeyState> open =
                state.key(command.key()).filter(key -> key.guesses().contains(command.guess()));
        LedgerState next =
                open.map(key -> state.with(key.returned(command.guess()))).orElse(state);
        return noMove(next, new Answer.Returned(open.isPresent()));
    }

    private static Transition enrol(LedgerState state, int version, Command.Enrol command, long index) {
        KeyId key = command.key();
        Enrolment enrolment = command.enrolment();
        Optional<KeyState> before = state.key(key);
        if (before.isPresent() && before.get().sealed()) {
            return noMove(
                    state,
                    new Answer.EnrolmentRefused(
                            MarkCommands.sealedText(before.get()), before.get().mark()));
        }
        if (before.isPresent()) {
            return noMove(state, again(before.get(), enrolment));
        }
        Optional<String> fault = switch (enrolment) {
            case Enrolment.Floor floor -> MarkCommands.faultOfBytes(version, key, floor);
            case Enrolment.NewChain _ -> Optional.empty();
        };
        if (fault.isPresent()) {
            return noMove(state, refused(fault.get()));
        }
        if (state.keys().size() >= LedgerState.MAX_KEYS) {
            return noMove(state, refused("the ledger is full: " + LedgerState.MAX_KEYS + " keys are enrolled"));
        }
        Optional<Pause> pause = command.paused() ? Optional.of(new Pause(OptionalLong.empty())) : Optional.empty();
        if (command.paused() && command.withoutFile() && version >= KnownVersions.firstWithRecoveryPauses()) {
            pause = Optional.of(Pause.RECOVERY);
        }
        KeyState first = KeyState.enrolled(key, enrolment).with(pause);
        if (version >= KnownVersions.firstWithUnconfirmedMarks()) {
            MarkTrust trust =
                    command.withoutFile() ? MarkTrust.WITHOUT_FILE : MarkTrust.in(enrolment, command.paused());
            first = first.doubted(trust, state.since(index));
        }
        ByteString known =
                first.recent().at(first.mark()).map(Reservation::signBytes).orElse(ByteString.EMPTY);
        MarkMove move = new MarkMove(key, first.mark(), known, MarkMoveKind.ENROL);
        return new Transition(state.with(first), new Answer.Enrolled(first.mark(), false), Optional.of(move));
    }

    private static Answer again(KeyState key, Enrolment enrolment) {
        if (key.enrolment().equals(enrolment)) {
            return new Answer.Enrolled(key.mark(), true);
        }
        return new Answer.EnrolmentRefused(
                "the key is already enrolled on chain " + key.key().chainId() + " as " + key.enrolment() + ", not as "
                        + enrolment + ". Its high-water mark is " + key.mark()
                        + ". Nothing was changed. To raise the mark, run raftkms state raise or raftkms state "
                        + "import --raise",
                key.mark());
    }

    private static Transition change(LedgerState state, KeySelection which, UnaryOperator<KeyState> change) {
        List<KeyState> meant =
                state.keys().stream().filter(key -> which.includes(key.key())).toList();
        if (meant.isEmpty()) {
            return noMove(
                    state,
                    new Answer.Refused(
                            "no such key is enrolled; to list the enrolled keys, run raftkms state show",
                            HeightRoundStep.ZERO));
        }
        List<KeyState> now = meant.stream().map(change).toList();
        LedgerState next = state;
        if (!now.equals(meant)) {
            for (KeyState key : now) {
                next = next.with(key);
            }
        }
        return noMove(next, new Answer.Pauses(now));
    }

    private static KeyState paused(KeyState key, Pause pause) {
        return key.with(
                Optional.of(key.pause().map(earlier -> earlier.and(pause)).orElse(pause)));
    }

    /** @param since see {@link Doubt#since}; 0 if the ledger's version does not support confirmations */
    private static KeyState resumed(KeyState key, long since) {
        KeyState next = key.with(Optional.empty());
        if (key.pause().filter(Pause::copiedKey).isPresent()) {
            // The other signer may have kept signing above the last position at which it was seen.
            return next.doubted(MarkTrust.NONE, since);
        }
        return key.pause().isPresent() && since > 0 ? next.withoutEvidence(since) : next;
    }

    private static Transition define(LedgerState state, Command.Define command, long index) {
        Optional<Definition> present = Optional.ofNullable(state.definitions().get(command.name()));
        if (state.version() < KnownVersions.firstWithDefinitions()) {
            return noMove(
                    state,
                    new Answer.Refused(
                            "a ledger of version " + state.version() + " does not support definitions",
                            HeightRoundStep.ZERO));
        }
        if (present.isEmpty() && state.definitions().size() >= Definition.MAX_COUNT) {
            return noMove(
                    state,
                    new Answer.Refused(
                            "the ledger is full: it holds " + Definition.MAX_COUNT + " definitions",
                            HeightRoundStep.ZERO));
        }
        if (present.filter(one -> one.signed().equals(command.signed())).isPresent()) {
            return noMove(state, new Answer.Defined(true));
        }
        if (present.map(Definition::index).orElse(0L) != command.replaces()) {
            return noMove(state, new Answer.Defined(false));
        }
        Definition next = new Definition(command.name(), index, command.signed());
        return noMove(state.withDefinitions(List.of(next)), new Answer.Defined(true));
    }

    private static Transition upgrade(LedgerState state, int version, long index) {
        if (version == state.version()) {
            return noMove(state, new Answer.Upgraded(version, true));
        }
        if (version < state.version()) {
            return noMove(
                    state,
                    new Answer.Refused(
                            "log entries already have version " + state.version() + ", which is newer than " + version,
                            HeightRoundStep.ZERO));
        }
        LedgerState next = state.withVersion(version);
        if (state.version() < KnownVersions.firstWithUnconfirmedMarks()
                && version >= KnownVersions.firstWithUnconfirmedMarks()) {
            for (KeyState key : state.keys()) {
                // A key that has signed here stays confirmed: the chain has since accepted its signatures, which shows
                // that no other signer was using the key.
                if (key.unused()) {
                    next = next.with(key.doubted(MarkTrust.in(key.enrolment(), false), next.since(index)));
                }
            }
        }
        return noMove(next, new Answer.Upgraded(version, false));
    }

    private static Answer refused(String reason) {
        return new Answer.EnrolmentRefused(reason, HeightRoundStep.ZERO);
    }

    /** A transition that sets no mark. */
    private static Transition noMove(LedgerState state, Answer answer) {
        return new Transition(state, answer, Optional.empty());
    }
}
