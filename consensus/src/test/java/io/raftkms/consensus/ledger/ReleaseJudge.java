package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks S1 and S3 over all released signatures, and that a seal covers every earlier signature. The judge sees only
 * commands, answers and signatures, so it does not depend on the naive model. The two forms of a key are one validator.
 */
final class ReleaseJudge {
    private record Signature(Reservation signed, int decidedAt) {}

    /** A position that the log entry with this index set. */
    private record Boundary(HeightRoundStep at, int index) {}

    private static final class Validator {
        private final Map<HeightRoundStep, List<Signature>> released = new HashMap<>();
        private final Set<HeightRoundStep> reserved = new HashSet<>();
        private final Map<Guess, Reservation> guessed = new HashMap<>();
        private final List<Boundary> forgettings = new ArrayList<>();
        private HeightRoundStep highest = HeightRoundStep.ZERO;
        private boolean lowered;

        /** Whether an operator accepted a double signature at this position, with an entry between the two indexes. */
        boolean forgot(HeightRoundStep at, int index, int otherIndex) {
            return forgettings.stream()
                    .anyMatch(lowering -> lowering.at().compareTo(at) < 0
                            && Math.min(index, otherIndex) < lowering.index()
                            && lowering.index() <= Math.max(index, otherIndex));
        }

        void requireFree(HeightRoundStep at, int index) {
            for (Signature old : released.getOrDefault(at, List.of())) {
                require(forgot(at, old.decidedAt(), index), "reserved after its release", at);
            }
            // After a lowering, signing a lower height later is intended.
            require(lowered || at.compareTo(highest) > 0, "S3: reserved after a higher release", at);
        }
    }

    private final Map<KeyId, Validator> validators = new HashMap<>();
    private final Map<KeyId, List<Boundary>> seals = new HashMap<>();
    private final Map<KeyId, List<Signature>> signatures = new HashMap<>();

    void applied(Command command, Answer answer, int index) {
        if (!(command instanceof Command.OnKey onKey) || !CheckedLog.accepted(answer)) {
            return;
        }
        Validator validator = validator(onKey.key());
        if (answer instanceof Answer.Decided decided && decided.decision() instanceof Decision.Reserve reserve) {
            HeightRoundStep at = reserve.reservation().at();
            require(validator.reserved.add(at), "reserved twice", at);
            if (!validator.guessed.values().remove(reserve.reservation())) {
                validator.requireFree(at, index);
            }
        } else if (command instanceof Command.Guess guess) {
            validator.requireFree(guess.guess().at(), index);
            validator.guessed.put(guess.guess(), guess.reservation());
        } else if (command instanceof Command.Return returned) {
            validator.guessed.remove(returned.guess());
        } else if (command instanceof Command.Lower lower && !((Answer.Lowered) answer).already()) {
            validator.lowered = true;
            if (lower.forgetRecent()) {
                validator.forgettings.add(new Boundary(lower.to(), index));
                validator.reserved.removeIf(at -> at.compareTo(lower.to()) > 0);
            }
        } else if (answer instanceof Answer.Sealed sealed) {
            Boundary seal = new Boundary(sealed.at(), index);
            seals.computeIfAbsent(onKey.key(), key -> new ArrayList<>()).add(seal);
            signatures
                    .getOrDefault(onKey.key(), List.of())
                    .forEach(signature -> requireCovered(validator, signature, seal));
        }
    }

    /** @param decidedAt the last log index that the signing member had applied when it decided to sign */
    void released(KeyId key, Reservation signed, int decidedAt) {
        Validator validator = validator(key);
        Signature signature = new Signature(signed, decidedAt);
        HeightRoundStep at = signed.at();
        List<Signature> atPosition = validator.released.computeIfAbsent(at, first -> new ArrayList<>());
        for (Signature old : atPosition) {
            require(
                    old.signed().equals(signed) || validator.forgot(at, old.decidedAt(), decidedAt),
                    "S1: two messages",
                    at);
        }
        seals.getOrDefault(key, List.of()).forEach(seal -> requireCovered(validator, signature, seal));
        atPosition.add(signature);
        signatures.computeIfAbsent(key, first -> new ArrayList<>()).add(signature);
        validator.highest = at.compareTo(validator.highest) > 0 ? at : validator.highest;
    }

    int releases() {
        return signatures.values().stream().mapToInt(List::size).sum();
    }

    /** Another signer continues above the seal, even while a lagging member still signs what it decided earlier. */
    private static void requireCovered(Validator validator, Signature signature, Boundary seal) {
        HeightRoundStep at = signature.signed().at();
        require(
                signature.decidedAt() > seal.index()
                        || at.compareTo(seal.at()) <= 0
                        || validator.forgot(at, signature.decidedAt(), seal.index()),
                "signed above the seal",
                at);
    }

    private Validator validator(KeyId key) {
        KeyId firstForm =
                TestKeys.twinOf(key).filter(twin -> twin.compareTo(key) < 0).orElse(key);
        return validators.computeIfAbsent(firstForm, unknown -> new Validator());
    }

    private static void require(boolean holds, String otherwise, HeightRoundStep at) {
        if (!holds) {
            throw new AssertionError(otherwise + " at " + at);
        }
    }
}
