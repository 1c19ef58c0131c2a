package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.Optional;

/// Applies the operator commands that change the mark of an enrolled key. The first matching row applies. Every command
/// is refused if the key is not enrolled, or if it has a floor with sign bytes that are for a different position or
/// chain.
///
/// | #  | command      | state                                 | answer    | change                                  |
/// |----|--------------|---------------------------------------|-----------|-----------------------------------------|
/// | 1  | raise        | sealed                                | refused   | none                                    |
/// | 2  | raise with   | taken over without a state file       | refused   | none                                    |
/// |    | `chainWaits` |                                       |           |                                         |
/// | 3  | raise, late  | taken over without a state file, and  | refused   | none                                    |
/// |    | file         | the late file may be this cluster's   |           |                                         |
/// |    |              | own export from an earlier seal       |           |                                         |
/// | 4  | raise, late  | taken over without a state file, and  | refused   | none                                    |
/// |    | file         | the late file is far below the mark   |           |                                         |
/// | 5  | raise, late  | taken over without a state file       | raised    | the higher of mark and floor,           |
/// |    | file         |                                       |           | unconfirmed as after any raise; since   |
/// |    |              |                                       |           | version 5, a file at the mark of a key  |
/// |    |              |                                       |           | without reservations adds its bytes     |
/// | 6  | raise        | mark already at the floor, with the   | already   | none, except that `chainWaits` gives an |
/// |    |              | same bytes or none given              | raised    | unconfirmed mark                        |
/// |    |              |                                       |           | [MarkTrust#WAITING_CHAIN]               |
/// | 7  | raise        | mark at or above the floor            | refused   | none                                    |
/// | 8  | raise        | different bytes reserved at the floor | refused:  | none                                    |
/// |    |              |                                       | conflict  |                                         |
/// | 9  | raise        | mark below the floor                  | raised    | new mark, unconfirmed; reservations are |
/// |    |              |                                       |           | kept                                    |
/// | 10 | lower        | sealed, or not paused at every height | refused   | none                                    |
/// | 11 | lower        | last lowering already set the mark to | already   | none                                    |
/// |    |              | the target                            | lowered   |                                         |
/// | 12 | lower        | target not below the mark             | refused   | none                                    |
/// | 13 | lower        | target below a lifted seal, before    | refused   | none                                    |
/// |    |              | version 5 or without the option to    |           |                                         |
/// |    |              | forget the reservations               |           |                                         |
/// | 14 | lower        | target below a lifted seal            | lowered   | mark and seal; reservations are         |
/// |    |              |                                       |           | forgotten; the mark is unconfirmed with |
/// |    |              |                                       |           | [MarkTrust#WAITING_CHAIN]               |
/// | 15 | lower        | target below the range that the       | refused   | none                                    |
/// |    |              | reservations cover, without the       |           |                                         |
/// |    |              | option to forget them                 |           |                                         |
/// | 16 | lower        | otherwise                             | lowered   | mark; reservations stay binding, or are |
/// |    |              |                                       |           | forgotten                               |
/// | 17 | seal         | sealed                                | already   | none                                    |
/// |    |              |                                       | sealed    |                                         |
/// | 18 | seal         | any                                   | sealed    | seal; the mark is raised to the highest |
/// |    |              |                                       |           | reservation                             |
/// | 19 | unseal       | not sealed                            | refused   | none                                    |
/// | 20 | unseal       | sealed                                | unsealed  | the higher of seal and floor,           |
/// |    | without a    |                                       |           | [MarkTrust#WITHOUT_FILE]; earlier       |
/// |    | file         |                                       |           | reservations are dropped                |
/// | 21 | unseal       | floor above the seal                  | unsealed  | new mark, unconfirmed; earlier          |
/// |    |              |                                       |           | reservations are dropped                |
/// | 22 | unseal       | floor at the seal, never used         | unsealed  | seal lifted; the mark is unconfirmed    |
/// |    |              | elsewhere, no conflicting bytes       |           |                                         |
/// | 23 | unseal       | anything else                         | refused   | none                                    |
/// | 24 | confirm      | sealed, paused for that height, or no | refused   | none                                    |
/// |    |              | unconfirmed mark or jump has the      |           |                                         |
/// |    |              | quoted index                          |           |                                         |
/// | 25 | confirm      | otherwise                             | confirmed | the mark is confirmed, and is raised to |
/// |    |              |                                       |           | the end of that height if it is lower   |
/// | 26 | distrust     | any, even sealed                      | done      | the mark becomes unconfirmed, and       |
/// |    |              |                                       |           | nothing above it is signed until it is  |
/// |    |              |                                       |           | confirmed                               |
///
/// Only four commands end [MarkTrust#WITHOUT_FILE]: confirm, raise with a late file, unseal with a file above the seal,
/// and lower past a seal. A late file is the state file that was missing when the key was taken over. Unconfirmed marks
/// ([Doubt]) require an entry of at least version [KnownVersions#firstWithUnconfirmedMarks()].
final class MarkCommands {

    private MarkCommands() {}

    static Transition raise(LedgerState state, int version, Command.Raise command, long index) {
        Origin origin = new Origin(version, state.since(index));
        Optional<KeyState> found = state.key(command.key());
        if (found.isEmpty()) {
            return notEnrolled(state, command.key());
        }
        KeyState key = found.get();
        Enrolment.Floor floor = command.floor();
        if (key.sealed()) {
            return refused(state, sealedText(key), key);
        }
        Optional<String> fault = faultOfBytes(origin.version(), command.key(), floor);
        if (fault.isPresent()) {
            return refused(state, fault.get(), key);
        }
        if (key.lacksStateFile() && command.chainWaits()) {
            return refused(
                    state,
                    "the key was taken over without a state file, so it is unknown what the key signed "
                            + "at the height where the chain is halted. Import the old signer's state file with "
                            + "raftkms state import --chain-waits",
                    key);
        }
        if (key.lacksStateFile() && command.lateFile()) {
            return lateFile(state, key, floor, origin);
        }
        if (floor.at().equals(key.mark()) && floor.signBytes().stream().allMatch(bytesAt(key, floor.at())::equals)) {
            boolean trusted = command.chainWaits() && key.doubt().isPresent();
            return unchanged(
                    trusted ? state.with(key.doubted(MarkTrust.WAITING_CHAIN, origin.since())) : state,
                    new Answer.Raised(key.mark(), true));
        }
        if (floor.at().compareTo(key.mark()) <= 0) {
            return refused(
                    state,
                    "the high-water mark is already at " + key.mark().asMark() + ", at or above the requested "
                            + floor.at().asMark(),
                    key);
        }
        if (floor.signBytes().isPresent() && key.recent().at(floor.at()).isPresent()) {
            if (!bytesAt(key, floor.at()).equals(floor.signBytes().get())) {
                return refused(
                        state,
                        "different sign bytes are already reserved here at " + floor.at() + ": the key "
                                + (key.guessAt(floor.at()).isEmpty() ? "has" : "may have") + " signed twice",
                        key);
            }
            if (origin.version() < KnownVersions.firstWithConfirmations()) {
                // Older entries must replay as they were decided: without the floor's bytes, and without chainWaits.
                Enrolment.Floor bare = new Enrolment.Floor(floor.at(), Optional.empty());
                return moved(state, origin.doubted(key.raised(bare), false), new Answer.Raised(floor.at(), false));
            }
        }
        return moved(
                state, origin.doubted(key.raised(floor), command.chainWaits()), new Answer.Raised(floor.at(), false));
    }

    /**
     * Imports the state file that was missing when the key was taken over. The mark was set to the chain's height at
     * that time, so the old signer's last vote is often below the mark.
     */
    private static Transition lateFile(LedgerState state, KeyState key, Enrolment.Floor floor, Origin origin) {
        // A state file exported for tmkms can name a proposal above the seal that was never signed.
        boolean unproven =
                floor.at().step() == Step.PROPOSAL && floor.signBytes().isEmpty();
        if (key.seal()
                .filter(seal -> unproven || floor.at().compareTo(seal.at()) <= 0)
                .isPresent()) {
            return refused(
                    state,
                    "the key was sealed here at " + key.seal().get().at().asMark()
                            + ", and the state file shows no vote above that position. Import the newest state "
                            + "file of the signer that has held the key since then",
                    key);
        }
        if (key.mark().height() - floor.at().height() > Command.Raise.LATE_FILE_BELOW) {
            return refused(
                    state,
                    "the state file ends at " + floor.at().asMark() + ", far below the mark "
                            + key.mark().asMark()
                            + ", so it may be an old copy. Import the old signer's newest state file, or let "
                            + "raftkms confirm the mark through RPC",
                    key);
        }
        if (floor.at().compareTo(key.mark()) <= 0) {
            // A halted chain may still need the vote at a recovered mark.
            boolean addsBytes = origin.version() >= KnownVersions.firstWithRecoveryPauses()
                    && floor.at().equals(key.mark())
                    && key.reservations().isEmpty();
            KeyState next = addsBytes ? key.withBytesAtMark(floor) : key;
            return unchanged(state.with(next.withStateFile(origin.since())), new Answer.Raised(key.mark(), true));
        }
        return moved(state, key.raised(floor).withStateFile(origin.since()), new Answer.Raised(floor.at(), false));
    }

    static Transition lower(LedgerState state, int version, Command.Lower command, long index) {
        Optional<KeyState> found = state.key(command.key());
        if (found.isEmpty()) {
            return notEnrolled(state, command.key());
        }
        KeyState key = found.get();
        Optional<String> obstacle = obstacle(version, key, command);
        if (obstacle.isPresent()) {
            return refused(state, obstacle.get(), key);
        }
        if (command.to().equals(key.mark())
                && key.lowering().map(Lowering::to).filter(key.mark()::equals).isPresent()) {
            return unchanged(state, new Answer.Lowered(key.lowering().get().from(), key.mark(), binding(key), true));
        }
        if (command.to().compareTo(key.mark()) >= 0) {
            return refused(
                    state,
                    command.to() + " is not below the high-water mark " + key.mark()
                            + "; to raise the mark, run raftkms state raise",
                    key);
        }
        KeyState next =
                key.lowered(new Lowering(index, key.mark(), command.to(), command.forgetRecent(), command.reason()));
        return moved(state, next, new Answer.Lowered(key.mark(), next.mark(), binding(next), false));
    }

    private static Optional<String> obstacle(int version, KeyState key, Command.Lower command) {
        if (key.sealed()) {
            return Optional.of(sealedText(key));
        }
        if (key.pause().isEmpty() || key.pause().get().fromHeight().isPresent()) {
            return Optional.of("the high-water mark can be lowered only while the key is paused at every height; run:"
                    + " raftkms pause --chain-id " + key.key().chainId());
        }
        boolean passesSeals = version >= KnownVersions.firstWithLoweringPastSeals();
        if (key.wasSealedAbove(command.to()) && !(passesSeals && command.forgetRecent())) {
            return Optional.of("the key was sealed at "
                    + key.seal().orElseThrow().at()
                    + " and handed to another signer, so it could double-sign below that position."
                    + " If the chain was restarted, "
                    + (passesSeals ? "" : "run raftkms cluster finalize-upgrade, then ") + "use --forget-recent");
        }
        if (!command.forgetRecent() && command.to().compareTo(key.lowestMark()) < 0) {
            return Optional.of("the ledger has no complete record of signatures below "
                    + key.lowestMark().asMark()
                    + ", so the key could double-sign there. To accept that risk, use --forget-recent");
        }
        return Optional.empty();
    }

    static Transition seal(LedgerState state, KeyId id) {
        Optional<KeyState> found = state.key(id);
        if (found.isEmpty()) {
            return notEnrolled(state, id);
        }
        KeyState key = found.get();
        if (key.sealed()) {
            return unchanged(state, new Answer.Sealed(key.mark(), true));
        }
        KeyState closed = key.closed();
        return moved(state, closed, new Answer.Sealed(closed.mark(), false));
    }

    static Transition unseal(LedgerState state, int version, Command.Unseal command, long index) {
        Origin origin = new Origin(version, state.since(index));
        Optional<KeyState> found = state.key(command.key());
        if (found.isEmpty()) {
            return notEnrolled(state, command.key());
        }
        KeyState key = found.get();
        Enrolment.Floor floor = command.floor();
        if (!key.sealed()) {
            return refused(
                    state,
                    "the key is not sealed; its high-water mark is " + key.mark()
                            + "; to raise the mark, run raftkms state raise",
                    key);
        }
        Optional<String> fault = faultOfBytes(origin.version(), command.key(), floor);
        if (fault.isPresent()) {
            return refused(state, fault.get(), key);
        }
        int order = floor.at().compareTo(key.mark());
        if (command.withoutFile()) {
            // On a new chain the seal can be at height 0, which is not a valid floor. In that case the given floor is
            // always above the seal.
            KeyState next = key.readmitted(order > 0 ? floor : new Enrolment.Floor(key.mark(), Optional.empty()));
            return moved(state, next.doubted(MarkTrust.WITHOUT_FILE, origin.since()), new Answer.Unsealed(next.mark()));
        }
        if (order > 0) {
            KeyState next = key.readmitted(floor);
            next = key.lacksStateFile() ? next.withStateFile(origin.since()) : origin.doubted(next, false);
            return moved(state, next, new Answer.Unsealed(floor.at()));
        }
        if (order == 0 && command.neverUsedElsewhere()) {
            if (!floor.signBytes().stream().allMatch(bytesAt(key, floor.at())::equals)) {
                return refused(
                        state,
                        "the state file's sign bytes at " + floor.at()
                                + " differ from the bytes signed here: the key was used elsewhere",
                        key);
            }
            return moved(state, origin.doubted(key.readmittedUnused(), false), new Answer.Unsealed(key.mark()));
        }
        return refused(state, sealedText(key), key);
    }

    static Transition confirm(LedgerState state, Command.Confirm command) {
        Optional<KeyState> found = state.key(command.key());
        if (found.isEmpty()) {
            return notEnrolled(state, command.key());
        }
        KeyState key = found.get();
        if (key.sealed()) {
            return refused(state, sealedText(key), key);
        }
        if (key.pause().filter(pause -> pause.covers(command.height())).isPresent()) {
            return refused(state, "the key is paused, so another signer may be using it", key);
        }
        if (!key.awaitsConfirmation().equals(Optional.of(command.since()))) {
            return refused(state, "the high-water mark has changed since the chain was read", key);
        }
        HeightRoundStep passed = HeightRoundStep.endOf(command.height());
        if (key.mark().compareTo(passed) >= 0) {
            return unchanged(state.with(key.confirmed(command.height())), new Answer.Confirmed(key.mark()));
        }
        // The old signer may have signed at this height in a later round than the mark's round.
        KeyState next =
                key.raised(new Enrolment.Floor(passed, Optional.empty())).confirmed(command.height());
        return moved(state, next, new Answer.Confirmed(passed));
    }

    static Transition distrust(LedgerState state, int version, KeyId id, long index) {
        Origin origin = new Origin(version, state.since(index));
        return state.key(id)
                .map(key -> unchanged(state.with(origin.doubted(key, false)), new Answer.Done()))
                .orElseGet(() -> notEnrolled(state, id));
    }

    /**
     * The log entry that sets a mark from an external source.
     *
     * @param since see {@link Doubt#since}
     */
    private record Origin(int version, long since) {
        KeyState doubted(KeyState key, boolean chainWaits) {
            boolean doubts = version >= KnownVersions.firstWithUnconfirmedMarks();
            return doubts ? key.doubted(chainWaits ? MarkTrust.WAITING_CHAIN : MarkTrust.NONE, since) : key;
        }
    }

    /**
     * Returns the reason why the floor's sign bytes are invalid in an entry of the given version. Returns empty if they
     * are valid, or if the floor has no sign bytes.
     */
    static Optional<String> faultOfBytes(int version, KeyId key, Enrolment.Floor floor) {
        return floor.signBytes()
                .map(bytes -> new Reservation(floor.at(), bytes))
                .filter(signed -> !DoubleSignRule.wellFormed(version, key, signed))
                .map(signed -> DoubleSignRule.wellFormed(key, signed)
                        ? "the sign bytes in the state file use a format that requires log entries of "
                                + "version "
                                + KnownVersions.firstWithSignBytesOfForks()
                                + "; run raftkms cluster finalize-upgrade, then run this command again"
                        : "the sign bytes in the state file do not encode a vote or proposal at " + floor.at()
                                + " on chain " + key.chainId());
    }

    static String sealedText(KeyState key) {
        return "the key is sealed at " + key.mark()
                + ": another signer may be using it. To use the key here again, run raftkms state import with "
                + "that signer's newest state file. The position in the file must be above the seal";
    }

    private static int binding(KeyState key) {
        return (int) key.reservations().stream()
                .filter(reservation -> reservation.at().compareTo(key.mark()) > 0)
                .count();
    }

    /** The bytes reserved at this position; empty if there is no reservation. */
    private static ByteString bytesAt(KeyState key, HeightRoundStep at) {
        return key.recent().at(at).map(Reservation::signBytes).orElse(ByteString.EMPTY);
    }

    private static Transition notEnrolled(LedgerState state, KeyId key) {
        return unchanged(
                state,
                new Answer.Refused(
                        "the key is not enrolled on chain " + key.chainId()
                                + "; run raftkms status to see how to enroll it",
                        HeightRoundStep.ZERO));
    }

    private static Transition refused(LedgerState state, String reason, KeyState key) {
        return unchanged(state, new Answer.Refused(reason, key.mark()));
    }

    private static Transition moved(LedgerState state, KeyState next, Answer answer) {
        MarkMove move = new MarkMove(next.key(), next.mark(), bytesAt(next, next.mark()), MarkMoveKind.SET);
        return new Transition(state.with(next), answer, Optional.of(move));
    }

    private static Transition unchanged(LedgerState state, Answer answer) {
        return new Transition(state, answer, Optional.empty());
    }
}
