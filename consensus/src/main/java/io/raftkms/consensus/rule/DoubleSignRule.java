package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;

/**
 * Decides whether a vote or proposal may be signed: a pure function of the key's state and the request. The first row
 * that matches decides; "h/r/s" is height, round and step.
 *
 * <table>
 *   <caption>The rule</caption>
 *   <tr><th>#<th>request against state<th>decision
 *   <tr><td>1<td>key not enrolled on the chain<td>refuse: not enrolled
 *   <tr><td>2<td>key sealed<td>refuse: sealed
 *   <tr><td>3<td>key paused for the request's height, even if the same bytes were signed before<td>refuse: paused
 *   <tr><td>4<td>bytes are not the canonical vote or proposal of that chain and h/r/s (before version 4: in
 *       upstream's form)<td>refuse: malformed
 *   <tr><td><td>In rows 5 to 7, an open {@link Guess} is not reused but reserved, after rows 11 and 12; anything else
 *       is refused: guessed<td>
 *   <tr><td>5<td>h/r/s is reserved, same bytes<td>reuse
 *   <tr><td>6<td>same h/r/s, a vote that differs only in its timestamp<td>reuse, with the stored timestamp
 *   <tr><td>7<td>same h/r/s, anything else<td>refuse: conflict
 *   <tr><td>8<td>height below the mark's<td>refuse: height regression
 *   <tr><td>9<td>height of the mark, round below its round<td>refuse: round regression
 *   <tr><td>10<td>height and round of the mark, step not above its step<td>refuse: step regression
 *   <tr><td><td>In rows 8 to 10, the mark is the position of the highest open guess, if there is one<td>
 *   <tr><td>11<td>above a mark that the chain has not confirmed yet (from version 3 on)<td>as {@link Doubt} says:
 *       reserve, or refuse: unconfirmed
 *   <tr><td>12<td>more than {@value #JUMP_LIMIT} heights above the mark; or, if nothing was signed yet on a new
 *       chain, more than {@value #NEW_CHAIN_JUMP_LIMIT} above its initial height<td>refuse: beyond the jump limit,
 *       until the chain has confirmed the {@link Jump} (from version 4 on)
 *   <tr><td>13<td>above the mark<td>reserve
 * </table>
 *
 * <p>Rows 5 to 7 come before the comparison with the mark, because after a lowering there may be reservations above the
 * mark, which are still binding. A proposal that differs only in its timestamp is a conflict (row 7): validator nodes
 * ignore the timestamp of a returned proposal, so the old signature would not verify. No row compares different steps:
 * prevote A and then precommit B in one round is legal.
 */
public final class DoubleSignRule {
    /**
     * How many heights above the mark a request may be. A larger jump means a wrong chain, an attack, or a
     * validator that returns to the active set.
     */
    public static final long JUMP_LIMIT = 100_000;

    /** How many heights above the initial height of a new chain the first signature may be. */
    public static final long NEW_CHAIN_JUMP_LIMIT = 100;

    private DoubleSignRule() {}

    /**
     * Decides by one version of the rule. A command in the log is always decided by the version of its entry.
     *
     * @param version the entry's version; {@link KnownVersions} says what differs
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
     * Whether a guess may be made: these bytes could be reserved now, the mark is confirmed, and nothing is guessed at
     * this position yet.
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

    /** As {@link #wellFormed(KeyId, Reservation)}, for an entry of this version. */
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
            // The run that made the guess could return it and sign something else, so no other may just reuse it.
            return repeated instanceof Decision.Reuse
                    ? aboveMark(key, stored.get())
                    : refuse(RefusalReason.GUESSED, key);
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

    /** True if both are votes that are equal, or differ only in the timestamp. */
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
