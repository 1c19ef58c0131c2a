package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.KeyType;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Counts what happened in random histories, and reports what never did. The expected commands, flags, versions, key
 * types and refusals are read from the product's types, so an addition is missed until the histories include it. A
 * command counts only if it was accepted and changed the ledger.
 */
final class HistoryCoverage {
    /** Transitions that need a particular sequence of commands. */
    private enum Milestone {
        GUESS_RESERVED,
        MARK_CONFIRMED_BY_NODE,
        MARK_CONFIRMED_BY_COMMAND,
        JUMP_CONFIRMED_BY_NODE,
        JUMP_CONFIRMED_BY_COMMAND,
        LOWERED_PAST_SEAL,
        PAUSED_FOR_RECOVERY,
        LATE_FILE_ADDED_BYTES,
        ENTRY_OLDER_THAN_LEDGER
    }

    private record InVersion(Object subject, int version) {}

    private record Upgrade(int from, int to) {}

    private record Flag(Method accessor, Object value) {}

    private final Map<Object, Integer> counts = new HashMap<>();
    private final Map<Class<?>, Integer> firstVersions = new HashMap<>();
    private final Map<Class<?>, List<Method>> flagsByKind = new HashMap<>();

    HistoryCoverage() {
        findKinds(Command.class);
    }

    private void findKinds(Class<?> type) {
        if (type.isSealed()) {
            Arrays.stream(type.getPermittedSubclasses()).forEach(this::findKinds);
        } else {
            flagsByKind.put(
                    type,
                    Arrays.stream(type.getRecordComponents())
                            .filter(component -> component.getType() == boolean.class)
                            .map(RecordComponent::getAccessor)
                            .toList());
        }
    }

    void add(CheckedLog log) throws ReflectiveOperationException {
        for (int index = 1; index <= log.size(); index++) {
            Entry entry = log.entry(index);
            Command command = entry.command();
            LedgerState before = log.stateAfter(index - 1);
            Transition transition = log.transition(index);
            firstVersions.merge(command.getClass(), command.firstVersion(), Math::min);
            if (transition.answer() instanceof Answer.Decided decided
                    && decided.decision() instanceof Decision.Refuse refuse) {
                count(refuse.reason());
            }
            // An upgrade in an entry of the newest version has nothing left to change.
            boolean needsNoChange = command instanceof Command.Noop || command instanceof Command.FinalizeUpgrade;
            if (CheckedLog.accepted(transition.answer())
                    && (needsNoChange || !transition.next().equals(before))) {
                addAccepted(entry, before, transition.next());
            }
        }
    }

    private void addAccepted(Entry entry, LedgerState before, LedgerState after) throws ReflectiveOperationException {
        Command command = entry.command();
        count(new InVersion(command.getClass(), entry.version()));
        for (Method flag : flagsByKind.get(command.getClass())) {
            count(new Flag(flag, flag.invoke(command)));
        }
        if (entry.version() < before.version()) {
            count(Milestone.ENTRY_OLDER_THAN_LEDGER);
        }
        if (after.version() > before.version() && before.keys().stream().anyMatch(key -> !key.unused())) {
            count(new Upgrade(before.version(), after.version()));
        }
        if (command instanceof Command.Confirm confirm) {
            KeyState key = before.key(confirm.key()).orElseThrow();
            count(key.jump().isPresent() ? Milestone.JUMP_CONFIRMED_BY_COMMAND : Milestone.MARK_CONFIRMED_BY_COMMAND);
            key.doubt().ifPresent(doubt -> count(doubt.trust()));
        } else if (command instanceof Command.Lower lower
                && before.key(lower.key()).orElseThrow().wasSealedAbove(lower.to())) {
            count(Milestone.LOWERED_PAST_SEAL);
        } else if (command instanceof Command.Enrol enrol
                && after.key(enrol.key()).orElseThrow().pausedForRecovery()) {
            count(Milestone.PAUSED_FOR_RECOVERY);
        } else if (command instanceof Command.Raise raise) {
            KeyState raised = after.key(raise.key()).orElseThrow();
            KeyState old = before.key(raise.key()).orElseThrow();
            if (raised.mark().equals(old.mark()) && !raised.reservations().equals(old.reservations())) {
                count(Milestone.LATE_FILE_ADDED_BYTES);
            }
        } else if (command instanceof Command.Reserve reserve) {
            count(new InVersion(reserve.key().publicKey().type(), entry.version()));
            addReservation(
                    before.key(reserve.key()).orElseThrow(),
                    after.key(reserve.key()).orElseThrow());
        }
    }

    private void addReservation(KeyState before, KeyState after) {
        if (before.guessAt(after.mark()).isPresent()) {
            count(Milestone.GUESS_RESERVED);
        }
        if (before.doubt().isPresent() && after.doubt().isEmpty()) {
            count(Milestone.MARK_CONFIRMED_BY_NODE);
        }
        if (before.jump().isPresent()
                && DoubleSignRule.beyondJumpLimit(before, after.mark().height())) {
            count(Milestone.JUMP_CONFIRMED_BY_NODE);
        }
    }

    List<Object> missing() {
        return expected().stream().filter(event -> !counts.containsKey(event)).toList();
    }

    /** The rarest expected events. If a count is below about 20, a run can miss the event by chance. */
    List<String> rarest() {
        return expected().stream()
                .sorted(Comparator.comparing(event -> counts.getOrDefault(event, 0)))
                .limit(5)
                .map(event -> event + ": " + counts.getOrDefault(event, 0))
                .toList();
    }

    private List<Object> expected() {
        List<Object> events = new ArrayList<>(List.of(Milestone.values()));
        events.addAll(List.of(RefusalReason.values()));
        events.addAll(List.of(MarkTrust.values()));
        flagsByKind.forEach((kind, flags) -> {
            versionsFrom(firstVersions.getOrDefault(kind, KnownVersions.newest()))
                    .forEach(version -> events.add(new InVersion(kind, version)));
            flags.forEach(flag -> events.addAll(List.of(new Flag(flag, false), new Flag(flag, true))));
        });
        for (KeyType type : KeyType.values()) {
            versionsFrom(KnownVersions.firstWith(type)).forEach(version -> events.add(new InVersion(type, version)));
        }
        versionsFrom(1).forEach(from -> versionsFrom(from + 1).forEach(to -> events.add(new Upgrade(from, to))));
        return events;
    }

    private static IntStream versionsFrom(int first) {
        return IntStream.rangeClosed(first, KnownVersions.newest());
    }

    private void count(Object event) {
        counts.merge(event, 1, Integer::sum);
    }
}
