package io.raftkms.signer.operator.recovery;

import static io.raftkms.signer.operator.recovery.RecoverySource.SeenKey.at;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Snapshot;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.storage.LogInspection;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.operator.recovery.RecoverySource.SeenKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Goes from a snapshot through every entry of a log, committed or not, and keeps the highest position at which each key
 * may have signed. If two logs have an entry with the same index and term, all entries before it are the same, too. So
 * every entry of this log that was ever committed led to the same decision as here. As long as no entry is missing,
 * refused commands do not count; after the first gap, everything counts.
 */
final class LedgerWalk {
    private final Map<KeyId, SeenKey> seen = new TreeMap<>();
    private final List<String> damages = new ArrayList<>();
    private final VoteTimes votes = new VoteTimes();
    private final Set<ByteString> definitions = new LinkedHashSet<>();
    /** The keys as they were before entries that lift a seal or a pause, but may never have been committed. */
    private final Map<KeyId, SeenKey> notLifted = new TreeMap<>();

    private final long committed;
    private final long snapshotIndex;
    private LedgerState ledger;
    private boolean whole;
    private long next;
    private String upTo;

    /**
     * @param lost whether there is a snapshot that cannot be read
     * @param committed index of the last entry that is known to be committed
     */
    LedgerWalk(Optional<Snapshot> snapshot, boolean lost, long committed) {
        this.committed = committed;
        ledger = snapshot.map(Snapshot::state).orElse(LedgerState.EMPTY);
        snapshotIndex = snapshot.map(Snapshot::index).orElse(-1L);
        upTo = snapshot.map(one -> "entry " + one.index() + " of term " + one.term())
                .orElse("nothing");
        next = snapshotIndex + 1;
        whole = !lost;
        ledger.definitions().values().forEach(one -> definitions.add(one.signed()));
        ledger.keys().forEach(key -> {
            see(of(key));
            key.reservations().forEach(reservation -> votes.add(reservation.signBytes()));
        });
    }

    void accept(LogInspection.LoggedEntry entry) {
        long index = entry.at().index();
        if (index <= snapshotIndex) {
            return;
        }
        if (index != next) {
            whole = false;
            damages.add("entries " + next + " to " + (index - 1) + " of the log are missing");
        }
        next = index + 1;
        upTo = "entry " + index + " of term " + entry.at().term();
        entry.unknown().ifPresent(why -> {
            whole = false;
            damages.add("entry " + index + " of the log cannot be understood: " + why);
        });
        entry.entry().ifPresent(known -> apply(known, index));
    }

    private void apply(Entry entry, long index) {
        if (index > committed && lifts(entry.command())) {
            ledger.keys().forEach(key -> notLifted.merge(key.key(), of(key), SeenKey::mergedWith));
        }
        Transition transition = ledger.apply(entry, index);
        // A refused request changes the ledger too: it can be evidence that confirms a mark.
        ledger = transition.next();
        if (whole && refused(transition.answer())) {
            return;
        }
        keepSigned(entry.command());
        positionOf(entry.command()).ifPresent(this::see);
        transition.moved().ifPresent(move -> see(at(move.key(), move.at())));
        if (!whole) {
            stopped(entry.command());
        }
    }

    /** Whether the command ends a seal or a pause. */
    private static boolean lifts(Command command) {
        return switch (command) {
            case Command.Resume _, Command.Unseal _ -> true;
            case Command.Noop _,
                    Command.Reserve _,
                    Command.Guess _,
                    Command.Return _,
                    Command.Enrol _,
                    Command.Raise _,
                    Command.Lower _,
                    Command.Confirm _,
                    Command.Distrust _,
                    Command.Define _,
                    Command.Rotate _,
                    Command.Seal _,
                    Command.Pause _,
                    Command.FinalizeUpgrade _ -> false;
        };
    }

    /** Keeps the definition or the sign bytes that a command carries. */
    private void keepSigned(Command command) {
        switch (command) {
            case Command.Define define -> definitions.add(define.signed());
            case Command.Reserve reserve -> votes.add(reserve.reservation().signBytes());
            case Command.Guess guess -> votes.add(guess.signBytes());
            case Command.Noop _,
                    Command.Return _,
                    Command.Enrol _,
                    Command.Raise _,
                    Command.Lower _,
                    Command.Confirm _,
                    Command.Distrust _,
                    Command.Rotate _,
                    Command.Seal _,
                    Command.Unseal _,
                    Command.Pause _,
                    Command.Resume _,
                    Command.FinalizeUpgrade _ -> {}
        }
    }

    /** Also notes seals, rotations and pauses. Called after a gap, when the ledger may not know their keys. */
    private void stopped(Command command) {
        switch (command) {
            case Command.Seal(KeyId key) -> see(new SeenKey(key, HeightRoundStep.ZERO, true, Optional.empty()));
            case Command.Rotate rotate -> {
                HeightRoundStep reached =
                        seen.containsKey(rotate.key()) ? seen.get(rotate.key()).highest() : HeightRoundStep.ZERO;
                see(new SeenKey(rotate.key(), reached, true, Optional.empty()));
                see(at(rotate.successorId(), reached));
            }
            case Command.Pause pause ->
                List.copyOf(seen.values()).stream()
                        .filter(key -> pause.keys().includes(key.key()))
                        .forEach(key -> see(new SeenKey(key.key(), key.highest(), false, Optional.of(pause.pause()))));
            case Command.Noop _,
                    Command.Reserve _,
                    Command.Guess _,
                    Command.Return _,
                    Command.Enrol _,
                    Command.Raise _,
                    Command.Lower _,
                    Command.Confirm _,
                    Command.Distrust _,
                    Command.Define _,
                    Command.Unseal _,
                    Command.Resume _,
                    Command.FinalizeUpgrade _ -> {}
        }
    }

    private static boolean refused(Answer answer) {
        return switch (answer) {
            case Answer.Decided(Decision decision) -> decision instanceof Decision.Refuse;
            case Answer.Defined(boolean taken) -> !taken;
            case Answer.Guessed(boolean taken) -> !taken;
            case Answer.Refused _, Answer.EnrolmentRefused _ -> true;
            case Answer.Done _,
                    Answer.Returned _,
                    Answer.Enrolled _,
                    Answer.Raised _,
                    Answer.Lowered _,
                    Answer.Sealed _,
                    Answer.Rotated _,
                    Answer.Confirmed _,
                    Answer.Unsealed _,
                    Answer.Pauses _,
                    Answer.Upgraded _ -> false;
        };
    }

    /** The position in a command itself, whatever the state before it was. */
    private static Optional<SeenKey> positionOf(Command command) {
        return switch (command) {
            case Command.Reserve reserve ->
                Optional.of(at(reserve.key(), reserve.reservation().at()));
            case Command.Guess guess ->
                Optional.of(at(guess.key(), guess.guess().at()));
            case Command.Enrol enrol ->
                Optional.of(at(enrol.key(), enrol.enrolment().mark()));
            case Command.Raise raise ->
                Optional.of(at(raise.key(), raise.floor().at()));
            case Command.Confirm confirm -> Optional.of(at(confirm.key(), HeightRoundStep.endOf(confirm.height())));
            case Command.Unseal unseal ->
                Optional.of(at(unseal.key(), unseal.floor().at()));
            case Command.Noop _,
                    Command.Return _,
                    Command.Lower _,
                    Command.Distrust _,
                    Command.Define _,
                    Command.Rotate _,
                    Command.Seal _,
                    Command.Pause _,
                    Command.Resume _,
                    Command.FinalizeUpgrade _ -> Optional.empty();
        };
    }

    /** Includes signatures above a mark that was lowered later. */
    private static SeenKey of(KeyState key) {
        HeightRoundStep highest = key.mark();
        if (!key.reservations().isEmpty() && key.recent().highest().compareTo(highest) > 0) {
            highest = key.recent().highest();
        }
        return new SeenKey(
                key.key(),
                highest,
                key.sealed(),
                key.pause().map(pause -> new Pause(pause.fromHeight(), pause.copiedKey())),
                key.recent()
                        .at(highest)
                        .map(reserved -> Set.of(reserved.signBytes()))
                        .orElse(Set.of()));
    }

    private void see(SeenKey key) {
        seen.merge(key.key(), key, SeenKey::mergedWith);
    }

    /**
     * The keys at the end of the log. A seal that a committed entry lifts does not count, unless something is missing in
     * between.
     */
    List<SeenKey> keys() {
        List<SeenKey> keys = new ArrayList<>();
        for (SeenKey one : seen.values()) {
            SeenKey last = ledger.key(one.key()).map(LedgerWalk::of).orElse(at(one.key(), one.highest()));
            last = last.mergedWith(notLifted.getOrDefault(one.key(), last));
            keys.add(whole ? one.mergedWith(last).stopped(last.sealed(), last.pause()) : one.mergedWith(last));
        }
        return keys;
    }

    /** The keys whose mark only RPC could confirm at the end of the log. */
    Set<KeyId> withoutStateFile() {
        return ledger.keys().stream()
                .filter(KeyState::lacksStateFile)
                .map(KeyState::key)
                .collect(Collectors.toSet());
    }

    /** Every definition that the ledger has had since its snapshot; none is verified. */
    List<ByteString> definitions() {
        return List.copyOf(definitions);
    }

    long lastIndex() {
        return next - 1;
    }

    VoteTimes votes() {
        return votes;
    }

    List<String> damages() {
        return List.copyOf(damages);
    }

    String upTo() {
        return upTo;
    }
}
