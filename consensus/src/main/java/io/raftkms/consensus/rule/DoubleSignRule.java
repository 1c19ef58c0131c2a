package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;

/// Decides whether a vote or proposal may be signed. The decision is a pure function of the key's state and the
/// request. The first matching row applies. A position is a height, round and step; the mark is the key's high-water
/// mark.
///
/// | #  | condition                                                               | decision                          |
/// |----|-------------------------------------------------------------------------|-----------------------------------|
/// | 1  | key not enrolled on the chain                                           | refuse: not enrolled              |
/// | 2  | key sealed                                                              | refuse: sealed                    |
/// | 3  | key paused for the request's height, even if the same bytes were signed | refuse: paused                    |
/// |    | before                                                                  |                                   |
/// | 4  | bytes are not the canonical vote or proposal of that chain and position | refuse: malformed                 |
/// |    | (before version 4, only upstream CometBFT's format is accepted)         |                                   |
/// | 5  | position is reserved, same bytes                                        | reuse                             |
/// | 6  | position is reserved, and the vote differs only in its timestamp        | reuse, with the stored timestamp  |
/// | 7  | position is reserved, anything else                                     | refuse: conflict                  |
/// | 8  | height below the mark's height                                          | refuse: height regression         |
/// | 9  | same height as the mark, lower round                                    | refuse: round regression          |
/// | 10 | same height and round as the mark, same or lower step                   | refuse: step regression           |
/// | 11 | above a mark that the chain has not confirmed yet (since version 3)     | reserve if [Doubt] allows it;     |
/// |    |                                                                         | otherwise refuse: unconfirmed     |
/// | 12 | more than {@value #JUMP_LIMIT} heights above the mark; or, if nothing   | refuse: beyond the jump limit,    |
/// |    | was signed yet on a new chain, more than {@value #NEW_CHAIN_JUMP_LIMIT} | until the chain has confirmed the |
/// |    | above its initial height                                                | [Jump] (since version 4)          |
/// | 13 | above the mark                                                          | reserve                           |
///
/// If the position has an open [Guess], rows 5 and 6 reserve the guessed bytes instead of reusing them, subject to rows
/// 11 and 12. Row 7 then refuses with the reason "guessed".
///
/// If there are open guesses, rows 8 to 10 compare with the position of the highest guess instead of the mark.
///
/// Rows 5 to 7 come before the comparison with the mark, because a lowered mark can have reservations above it, and
/// those reservations are still binding. A proposal that differs only in its timestamp is a conflict (row 7): validator
/// nodes ignore the timestamp of a returned proposal, so the old signature would not verify. No row compares the bytes
/// of different steps: it is legal to prevote for block A and then precommit block B in the same round.
public final class DoubleSignRule {
    /**
     * The maximum distance of a request above the mark, in heights. A larger jump indicates the wrong chain, an attack,
     * or a validator that is returning to the active set.
     */
    public static final long JUMP_LIMIT = 100_000;

    /** The maximum distance of the first signature above the initial height of a new chain, in heights. */
    public static final long NEW_CHAIN_JUMP_LIMIT = 100;

    private DoubleSignRule() {}

    /**
     * Decides a request under the given version of the rule. A command in the log is always decided under the version
     * of its own entry.
     *
     * @param version the entry's version; {@link KnownVersions} lists the differences
     * @param state the key's state, empty if it is not enrolled
     * @throws IllegalArgumentException if the version is unknown
     */
    public static Decision decide(int version, Optional<KeyState> state, Reservation request) {
        if (!KnownVersions.includes(version)) {
            throw new IllegalArgumentException("unknown rule version " + version);
        }
        return state.map(key -> decide(version, key, request))
                .orElseGet(() -> new Decision.Refuse(RefusalReason.NOT_ENROLLED, HeightRoundStep.ZERO));
    }

    /**
     * Returns whether a guess is allowed: {@link KeyState#mayGuess} holds (so the mark is confirmed), the position has
     * no open guess, and the bytes could be reserved now.
     */
    public static boolean allowsGuess(int version, KeyState key, Reservation guessed) {
        return key.mayGuess()
                && key.guessAt(guessed.at()).isEmpty()
                && decide(version, Optional.of(key), guessed) instanceof Decision.Reserve;
    }

    /**
     * True if the bytes are the canonical sign bytes of a vote or proposal on the key's chain at the stated position.
     */
    public static boolean wellFormed(KeyId key, Reservation request) {
        return wellFormed(KnownVersions.firstWithSignBytesOfForks(), key, request);
    }

    /** Like {@link #wellFormed(KeyId, Reservation)}, but for an entry of the given version. */
    public static boolean wellFormed(int version, KeyId key, Reservation request) {
        return CanonicalMessage.parse(request.signBytes())
                .filter(message -> message.isStock() || version >= KnownVersions.firstWithSignBytesOfForks())
                .filter(message -> message.chainId().equals(key.chainId()))
                .flatMap(CanonicalMessage::at)
                .filter(request.at()::equals)
                .isPresent();
    }

    private static Decision decide(int version, KeyState key, Reservation request) {
        if (key.sealed()) {
            return refuse(RefusalReason.SEALED, key);
        }
        if (paused(key, request)) {
            return refuse(RefusalReason.PAUSED, key);
        }
        if (!wellFormed(version, key.key(), request)) {
            return refuse(RefusalReason.MALFORMED, key);
        }
        Optional<Reservation> stored = key.recent().at(request.at());
        if (stored.isPresent()) {
            Decision repeated = repeated(key, stored.get(), request);
            if (key.guessAt(request.at()).isEmpty()) {
                return repeated;
            }
            // The run that made the guess could still return it and sign different bytes. Other runs must therefore
            // reserve the guessed bytes instead of reusing them.
            return switch (repeated) {
                case Decision.Reuse _ -> aboveMark(key, stored.get());
                case Decision.Reserve _, Decision.Refuse _ -> refuse(RefusalReason.GUESSED, key);
            };
        }
        HeightRoundStep reached = key.reached();
        if (request.at().compareTo(reached) <= 0) {
            return new Decision.Refuse(regression(reached, request.at()), reached);
        }
        return aboveMark(key, request);
    }

    private static Decision aboveMark(KeyState key, Reservation request) {
        if (key.doubt().isPresent()) {
            return key.doubt().get().allows(key.mark(), request)
                    ? new Decision.Reserve(request)
                    : refuse(RefusalReason.UNCONFIRMED, key);
        }
        if (beyondJumpLimit(key, request.at().height())) {
            return refuse(RefusalReason.BEYOND_JUMP_LIMIT, key);
        }
        return new Decision.Reserve(request);
    }

    private static boolean paused(KeyState key, Reservation request) {
        return key.pause().isPresent() && key.pause().get().covers(request.at().height());
    }

    private static Decision repeated(KeyState key, Reservation stored, Reservation request) {
        if (stored.signBytes().equals(request.signBytes()) || differInTimeOnly(stored, request)) {
            return new Decision.Reuse(stored.at(), stored.signBytes());
        }
        return refuse(RefusalReason.CONFLICT, key);
    }

    /** True if both reservations are votes that are equal apart from their timestamps. */
    public static boolean differInTimeOnly(Reservation stored, Reservation request) {
        return CanonicalMessage.parse(stored.signBytes()).orElse(null) instanceof CanonicalVote first
                && CanonicalMessage.parse(request.signBytes()).orElse(null) instanceof CanonicalVote second
                && first.equalsApartFromTimestamp(second);
    }

    private static RefusalReason regression(HeightRoundStep mark, HeightRoundStep asked) {
        if (asked.height() < mark.height()) {
            return RefusalReason.HEIGHT_REGRESSION;
        }
        return asked.round() < mark.round() ? RefusalReason.ROUND_REGRESSION : RefusalReason.STEP_REGRESSION;
    }

    /** Whether a height is too far above the mark. No height is negative, so the differences cannot overflow. */
    public static boolean beyondJumpLimit(KeyState key, long asked) {
        if (key.untouched() && key.enrolment() instanceof Enrolment.NewChain chain) {
            return asked - chain.initialHeight() > NEW_CHAIN_JUMP_LIMIT;
        }
        return asked - key.mark().height() > JUMP_LIMIT;
    }

    private static Decision refuse(RefusalReason reason, KeyState key) {
        return new Decision.Refuse(reason, key.mark());
    }
}
