package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The complete state of one enrolled key on one chain. Immutable.
 *
 * <p>The constructor checks conditions that apply to every version of the rule. A new version may relax a condition but
 * not tighten it, because states and entries of older versions must stay readable. A tighter condition would need the
 * version as an argument.
 *
 * @param key the key and its chain
 * @param enrolment the values with which the key was enrolled
 * @param mark no new reservation is made at or below it
 * @param recent the reservations that are kept with their bytes; after a lowering some may be above the mark, and they
 *     are still binding
 * @param horizon everything that the key signed above this position is among the reservations; at or below it there may
 *     be signatures whose bytes are not known here. Never above the mark
 * @param seal present if the key was ever sealed; unless the seal is lifted, the key signs nothing here
 * @param pause present while the key is paused
 * @param lowering the last lowering of the mark, if any
 * @param doubt present while the mark came from outside and the chain has not confirmed it yet
 * @param jump present while the mark is confirmed, and only heights beyond the jump limit were asked for since it last
 *     changed
 * @param guesses open guesses in ascending order, all above the mark; their bytes are among the reservations
 */
public record KeyState(
        KeyId key,
        Enrolment enrolment,
        HeightRoundStep mark,
        RecentReservations recent,
        HeightRoundStep horizon,
        Optional<Seal> seal,
        Optional<Pause> pause,
        Optional<Lowering> lowering,
        Optional<Doubt> doubt,
        Optional<Jump> jump,
        List<Guess> guesses) {
    public KeyState {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(enrolment, "enrolment");
        Objects.requireNonNull(recent, "recent");
        Objects.requireNonNull(pause, "pause");
        Objects.requireNonNull(lowering, "lowering");
        if (doubt.isPresent() && jump.isPresent()) {
            throw new IllegalArgumentException("an unconfirmed mark cannot have a jump");
        }
        guesses = List.copyOf(guesses);
        if (horizon.compareTo(mark) > 0) {
            throw new IllegalArgumentException("the horizon " + horizon + " is above the mark " + mark);
        }
        if (seal.isPresent() && seal.get().at().compareTo(mark) > 0) {
            throw new IllegalArgumentException(
                    "the mark " + mark + " is below the seal at " + seal.get().at());
        }
        // Otherwise the next reservation would push out one that is still binding.
        if (recent.full() && recent.lowest().compareTo(mark) > 0) {
            throw new IllegalArgumentException(
                    "the list of reservations is full, and no reservation at or below the mark " + mark
                            + " is left to evict");
        }
        HeightRoundStep before = mark;
        for (Guess guess : guesses) {
            if (guess.at().compareTo(before) <= 0 || recent.at(guess.at()).isEmpty()) {
                throw new IllegalArgumentException("guesses must be in ascending order above the mark " + mark
                        + ", and each guess must have a reservation");
            }
            before = guess.at();
        }
        if (guesses.size() > Guess.MOST_OPEN) {
            throw new IllegalArgumentException("at most " + Guess.MOST_OPEN + " guesses can be open");
        }
    }

    /** The state right after an enrolment. The sign bytes of a floor, if given, may be signed again. */
    public static KeyState enrolled(KeyId key, Enrolment enrolment) {
        RecentReservations recent = RecentReservations.NONE;
        if (enrolment instanceof Enrolment.Floor floor && floor.signBytes().isPresent()) {
            recent = recent.with(new Reservation(floor.at(), floor.signBytes().get()));
        }
        return new KeyState(
                key,
                enrolment,
                enrolment.mark(),
                recent,
                enrolment.mark(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of());
    }

    /** True if the key is sealed: it signs nothing here until it is unsealed. */
    public boolean sealed() {
        return seal.isPresent() && !seal.get().lifted();
    }

    /** True if the key is paused at every height above its mark. */
    public boolean paused() {
        return pause.filter(one -> one.covers(mark.nextHeight())).isPresent();
    }

    /** True if the key was enrolled on a new chain and has no reservation yet. */
    public boolean untouched() {
        return enrolment instanceof Enrolment.NewChain
                && mark.equals(enrolment.mark())
                && reservations().isEmpty();
    }

    /** True if nothing was signed here: there is no reservation but that of the enrolment. */
    public boolean unused() {
        return mark.equals(enrolment.mark())
                && reservations().size() == (recent.at(mark).isPresent() ? 1 : 0);
    }

    /**
     * The state in which the mark is unconfirmed. A mark that {@link #lacksStateFile} stays so, whatever the trust.
     *
     * @param since as in {@link Doubt}
     */
    public KeyState doubted(MarkTrust trust, long since) {
        MarkTrust kept = lacksStateFile() ? MarkTrust.WITHOUT_FILE : trust;
        return with(Optional.of(Doubt.in(mark, kept, since)), Optional.empty());
    }

    /** True if the key was taken over without a state file, and no confirm command has confirmed its mark yet. */
    public boolean lacksStateFile() {
        return doubt.filter(one -> one.trust() == MarkTrust.WITHOUT_FILE).isPresent();
    }

    /**
     * The state once the other signer's state file is known: the mark is unconfirmed, as after any raise.
     *
     * @param since as in {@link Doubt}
     */
    public KeyState withStateFile(long since) {
        return with(Optional.of(Doubt.in(mark, MarkTrust.NONE, since)), Optional.empty());
    }

    /**
     * The log index that a confirm command must name; empty if neither the mark nor a jump waits for a confirmation.
     */
    public Optional<Long> awaitsConfirmation() {
        return doubt.map(Doubt::since).or(() -> jump.map(Jump::since));
    }

    /**
     * The state once it is known that the chain has passed a height, and that nothing was signed elsewhere above that
     * height. The mark is confirmed, and at least in that height.
     */
    public KeyState confirmed(long height) {
        HeightRoundStep passed = HeightRoundStep.endOf(height);
        // Where it was signed here, everything is known.
        KeyState next = mark.height() < height ? with(passed, withoutGuessesUpTo(passed), passed, seal) : this;
        return next.with(Optional.empty(), Optional.empty());
    }

    /**
     * The state that decides a request: a confirmed one, if the request completes the {@link NodeEvidence}.
     *
     * @param connection identifies the node's connection; 0 if it is not known
     */
    public KeyState heard(Reservation request, long connection) {
        return doubt.map(Doubt::seen)
                .or(() -> jump.map(Jump::seen))
                .filter(seen -> !lacksStateFile() && seen.isCompletedBy(request, connection))
                .map(seen -> confirmed(seen.height()))
                .orElse(this);
    }

    /** The state after a request above a mark that stays unconfirmed: what it shows about the chain is kept. */
    public KeyState asked(Reservation request, boolean reserved, long connection) {
        KeyState next = reserved ? reserved(request) : this;
        return next.with(Optional.of(doubt.orElseThrow().after(request, reserved, connection)), Optional.empty());
    }

    /**
     * The state after a request beyond the jump limit: what it shows about the chain is kept.
     *
     * @param index the log index of the request
     */
    public KeyState jumped(Reservation request, long connection, long index) {
        NodeEvidence seen = jump.map(Jump::seen).orElse(NodeEvidence.NONE).after(request, connection);
        long since = jump.map(Jump::since).orElse(index);
        return with(doubt, Optional.of(new Jump(since, request.at().height(), seen)));
    }

    /**
     * The state after a reservation that {@link DoubleSignRule} granted. The mark moves to it.
     *
     * @throws IllegalArgumentException if it is not above the mark, or its position is reserved and no guess
     */
    public KeyState reserved(Reservation granted) {
        if (granted.at().compareTo(mark) <= 0) {
            throw new IllegalArgumentException(granted.at() + " is not above the mark " + mark);
        }
        if (guessAt(granted.at()).isPresent() && recent.at(granted.at()).equals(Optional.of(granted))) {
            return with(granted.at(), recent, horizon, seal);
        }
        return with(granted.at(), recent.with(granted), horizonAfter(recent), seal);
    }

    /** The highest position at which something may have been signed: the mark, or that of an open guess above it. */
    public HeightRoundStep reached() {
        return guesses.isEmpty() ? mark : guesses.get(guesses.size() - 1).at();
    }

    /** The open guess at a position. */
    public Optional<Guess> guessAt(HeightRoundStep position) {
        return guesses.stream().filter(guess -> guess.at().equals(position)).findFirst();
    }

    /** Whether another guess may be made. After a lowering, reservations above the mark prevent it. */
    boolean mayGuess() {
        long above = recent.ascending().stream()
                .filter(reservation -> reservation.at().compareTo(mark) > 0)
                .count();
        return doubt.isEmpty() && above == guesses.size() && guesses.size() < Guess.MOST_OPEN;
    }

    /** The state after a guess that {@link DoubleSignRule} allowed, above all open ones. The mark stays. */
    public KeyState guessed(Guess guess, Reservation guessed) {
        List<Guess> open = Stream.concat(guesses.stream(), Stream.of(guess)).toList();
        return new KeyState(
                key,
                enrolment,
                mark,
                recent.with(guessed),
                horizonAfter(recent),
                seal,
                pause,
                lowering,
                doubt,
                jump,
                open);
    }

    /** The state after an open guess was returned: its bytes are not reserved any more. */
    public KeyState returned(Guess guess) {
        return new KeyState(
                key,
                enrolment,
                mark,
                recent.without(guess.at()),
                horizon,
                seal,
                pause,
                lowering,
                doubt,
                jump,
                guesses.stream().filter(one -> !one.equals(guess)).toList());
    }

    /**
     * The state after raising the mark to a floor. The reservations stay, and those above the new mark are still
     * binding. Guesses up to it are dropped, because another signer may have signed something else there.
     *
     * @throws IllegalArgumentException if it is not above the mark
     */
    public KeyState raised(Enrolment.Floor floor) {
        if (floor.at().compareTo(mark) <= 0) {
            throw new IllegalArgumentException(floor.at() + " is not above the mark " + mark);
        }
        return with(floor.at(), withBytesOf(floor, withoutGuessesUpTo(floor.at())), floor.at(), seal);
    }

    /**
     * The state after lowering the mark. The reservations stay binding, unless they are forgotten. Guesses always stay,
     * as reservations: the run that made them may sign them before it knows that the mark was lowered.
     *
     * @throws IllegalArgumentException if a position could then be signed again whose signed bytes are not known
     */
    public KeyState lowered(Lowering done) {
        RecentReservations kept = done.forgotRecent()
                ? new RecentReservations(recent.ascending().stream()
                        .filter(reservation -> guessAt(reservation.at()).isPresent())
                        .toList())
                : recent;
        HeightRoundStep known = done.forgotRecent() ? done.to() : horizon;
        Optional<Doubt> anew = doubt.map(one -> Doubt.in(done.to(), one.trust(), one.since()));
        return new KeyState(
                key,
                enrolment,
                done.to(),
                kept,
                known,
                seal,
                pause,
                Optional.of(done),
                anew,
                Optional.empty(),
                List.of());
    }

    /**
     * The lowest position to which the mark can be lowered without forgetting the reservations: everything signed above
     * it is known.
     */
    public HeightRoundStep lowestMark() {
        if (recent.ascending().isEmpty() || recent.lowest().compareTo(mark) > 0) {
            return mark;
        }
        return later(horizon, recent.lowest());
    }

    /**
     * The sealed state. The mark moves to the highest position that was ever reserved, because a lowered mark must not
     * be handed to another signer.
     */
    public KeyState closed() {
        HeightRoundStep highest = recent.ascending().isEmpty() ? mark : later(mark, recent.highest());
        return with(highest, recent, horizon, Optional.of(new Seal(highest, false)));
    }

    /**
     * The state after the key returns from another signer, with the last position that the other one signed.
     * Reservations from before the seal are no longer answered.
     */
    public KeyState readmitted(Enrolment.Floor floor) {
        Seal lifted = new Seal(seal.orElseThrow().at(), true);
        return with(floor.at(), withBytesOf(floor, RecentReservations.NONE), floor.at(), Optional.of(lifted));
    }

    /** The state after the key returns without having been used elsewhere: the same as when it was sealed. */
    public KeyState readmittedUnused() {
        return with(
                mark, recent, horizon, Optional.of(new Seal(seal.orElseThrow().at(), true)));
    }

    /** The state with another pause, or resumed if empty. */
    public KeyState with(Optional<Pause> next) {
        return new KeyState(key, enrolment, mark, recent, horizon, seal, next, lowering, doubt, jump, guesses);
    }

    /**
     * The state after a pause has ended at this log index. Another signer may have had the key during the pause, so
     * nothing counts that was learned about the chain before.
     */
    public KeyState withoutEvidence(long index) {
        return with(doubt.map(one -> one.renewed(index)), Optional.empty());
    }

    /** The reservations that are kept with their bytes, in ascending order. */
    public List<Reservation> reservations() {
        return recent.ascending();
    }

    private KeyState with(Optional<Doubt> nextDoubt, Optional<Jump> nextJump) {
        return new KeyState(key, enrolment, mark, recent, horizon, seal, pause, lowering, nextDoubt, nextJump, guesses);
    }

    /** A jump is over, and so are guesses that the mark has reached; those remain as reservations like all others. */
    private KeyState with(
            HeightRoundStep nextMark,
            RecentReservations nextRecent,
            HeightRoundStep nextHorizon,
            Optional<Seal> nextSeal) {
        List<Guess> open = guesses.stream()
                .filter(guess -> guess.at().compareTo(nextMark) > 0)
                .toList();
        return new KeyState(
                key,
                enrolment,
                nextMark,
                nextRecent,
                nextHorizon,
                nextSeal,
                pause,
                lowering,
                doubt,
                Optional.empty(),
                open);
    }

    private RecentReservations withoutGuessesUpTo(HeightRoundStep position) {
        RecentReservations kept = recent;
        for (Guess guess : guesses) {
            kept = guess.at().compareTo(position) <= 0 ? kept.without(guess.at()) : kept;
        }
        return kept;
    }

    /** The horizon after one more reservation, which pushes out the lowest one if the set is full. */
    private HeightRoundStep horizonAfter(RecentReservations before) {
        return before.full() ? later(horizon, before.lowest()) : horizon;
    }

    private static RecentReservations withBytesOf(Enrolment.Floor floor, RecentReservations kept) {
        return floor.signBytes()
                .filter(bytes -> kept.at(floor.at()).isEmpty())
                .map(bytes -> kept.with(new Reservation(floor.at(), bytes)))
                .orElse(kept);
    }

    private static HeightRoundStep later(HeightRoundStep one, HeightRoundStep other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
