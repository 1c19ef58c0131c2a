package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The complete state of one enrolled key on one chain. Immutable.
 *
 * <p>The constructor checks invariants that hold in every version of the rule. A new version may relax an invariant but
 * not tighten it, because states and entries of older versions must stay readable. A tighter invariant would need the
 * version as an argument.
 *
 * @param key the key and its chain
 * @param enrolment the values with which the key was enrolled
 * @param mark the high-water mark; no new reservation is made at or below it
 * @param recent the reservations that are kept with their bytes; after a lowering some may be above the mark, and they
 *     are still binding
 * @param horizon the position above which the record is complete: everything that the key signed above it is in
 *     {@code recent}. At or below it, there may be signatures whose bytes the ledger does not know. The horizon is
 *     never above the mark
 * @param seal present if the key was ever sealed; unless the seal is lifted, the key signs nothing here
 * @param pause present while the key is paused
 * @param lowering the last lowering of the mark, if any
 * @param doubt present while the mark is unconfirmed
 * @param jump present if the mark is confirmed and a request beyond the jump limit was refused since the mark last
 *     changed
 * @param guesses open guesses in ascending order, all above the mark; their bytes are in {@code recent}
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
        // Otherwise the next reservation would evict a reservation that is still binding.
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

    /** The state right after an enrollment. The sign bytes of a floor, if given, may be signed again. */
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

    /** True from the pause that a proven second signer caused until the key is resumed, unless the key is sealed. */
    public boolean pausedForSecondSigner() {
        return !sealed() && pause.filter(Pause::copiedKey).isPresent();
    }

    /** True from the enrollment of a recovered key until it is resumed, paused again or sealed. */
    public boolean pausedForRecovery() {
        return seal.isEmpty() && pause.filter(Pause::recovery).isPresent();
    }

    /**
     * Whether a pause applies to bytes that name no height. A pause at a later height does so from the precommit of the
     * height before it. A proposal in a further round of that height can still have its raw bytes signed.
     */
    public boolean pausedForRawBytes() {
        HeightRoundStep passed = mark.step() == Step.PRECOMMIT ? HeightRoundStep.endOf(mark.height()) : mark;
        return pause.filter(one -> one.covers(passed.nextHeight())).isPresent();
    }

    /** Whether the key was ever sealed above this position. */
    public boolean wasSealedAbove(HeightRoundStep position) {
        return seal.filter(one -> one.at().compareTo(position) > 0).isPresent();
    }

    /** True if the key was enrolled on a new chain and has no reservation yet. */
    public boolean untouched() {
        return enrolment instanceof Enrolment.NewChain
                && mark.equals(enrolment.mark())
                && reservations().isEmpty();
    }

    /**
     * True if the key has signed nothing in this cluster: the mark is still at the enrolled position, and there is no
     * reservation at any other position.
     */
    public boolean unused() {
        return mark.equals(enrolment.mark())
                && reservations().size() == (recent.at(mark).isPresent() ? 1 : 0);
    }

    /**
     * Returns this state with the mark unconfirmed. If the key {@link #lacksStateFile}, it keeps
     * {@link MarkTrust#WITHOUT_FILE} regardless of the given trust level.
     *
     * @param since see {@link Doubt#since}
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
     * Returns the state after the other signer's state file was imported. The mark is unconfirmed, as it is after any
     * raise.
     *
     * @param since see {@link Doubt#since}
     */
    public KeyState withStateFile(long since) {
        return with(Optional.of(Doubt.in(mark, MarkTrust.NONE, since)), Optional.empty());
    }

    /** The log index that a confirm command must quote; empty if there is no unconfirmed mark and no jump. */
    public Optional<Long> awaitsConfirmation() {
        return doubt.map(Doubt::since).or(() -> jump.map(Jump::since));
    }

    /**
     * Returns this state with the mark confirmed. The caller must know that the chain has passed the given height, and
     * that no other signer has signed above that height. A mark at a lower height moves to the end of the given height.
     */
    public KeyState confirmed(long height) {
        HeightRoundStep passed = HeightRoundStep.endOf(height);
        // Leave the mark alone if it has reached this height: the ledger knows everything that was signed here.
        KeyState next = mark.height() < height ? with(passed, withoutGuessesUpTo(passed), passed, seal) : this;
        return next.with(Optional.empty(), Optional.empty());
    }

    /**
     * Returns the state against which a request is decided. If the request completes the {@link NodeEvidence}, the mark
     * in the returned state is confirmed.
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

    /**
     * Returns the state after a request above a mark that stays unconfirmed. Records the request as evidence of the
     * chain's height.
     */
    public KeyState asked(Reservation request, boolean reserved, long connection) {
        KeyState next = reserved ? reserved(request) : this;
        return next.with(Optional.of(doubt.orElseThrow().after(request, reserved, connection)), Optional.empty());
    }

    /** Returns the state after a request for a height below the mark; see {@link MarkTrust#NEXT_VOTE}. */
    public KeyState askedForOldHeight() {
        return with(doubt.map(Doubt::afterOldHeight), jump);
    }

    /**
     * Returns the state after a request beyond the jump limit. Records the request as evidence of the chain's height.
     *
     * @param index the log index of the request
     */
    public KeyState jumped(Reservation request, long connection, long index) {
        NodeEvidence seen = jump.map(Jump::seen).orElse(NodeEvidence.NONE).after(request, connection);
        long since = jump.map(Jump::since).orElse(index);
        return with(doubt, Optional.of(new Jump(since, request.at().height(), seen)));
    }

    /**
     * Returns the state after {@link DoubleSignRule} granted a reservation. The mark moves to the reserved position.
     *
     * @throws IllegalArgumentException if the position is not above the mark, or if it is already reserved by anything
     *     other than an open guess with the same bytes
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

    /**
     * The highest position at which something may have been signed: the position of the highest open guess, or the mark
     * if no guess is open.
     */
    public HeightRoundStep reached() {
        return guesses.isEmpty() ? mark : guesses.getLast().at();
    }

    /** The open guess at a position. */
    public Optional<Guess> guessAt(HeightRoundStep position) {
        return guesses.stream().filter(guess -> guess.at().equals(position)).findFirst();
    }

    /**
     * Returns whether another guess may be made. The mark must be confirmed, fewer than {@link Guess#MOST_OPEN} guesses
     * must be open, and no other reservation may be above the mark, as can happen after a lowering.
     */
    boolean mayGuess() {
        long above = recent.ascending().stream()
                .filter(reservation -> reservation.at().compareTo(mark) > 0)
                .count();
        return doubt.isEmpty() && above == guesses.size() && guesses.size() < Guess.MOST_OPEN;
    }

    /**
     * Returns the state after {@link DoubleSignRule} allowed a guess, which is above all open guesses. The mark does
     * not move.
     */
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

    /** The state after an open guess was returned. The guessed bytes are no longer reserved. */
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
     * The state after raising the mark to a floor. The reservations are kept, and those above the new mark are still
     * binding. Guesses at or below the new mark are dropped, because another signer may have signed different bytes at
     * their positions.
     *
     * @throws IllegalArgumentException if the floor is not above the mark
     */
    public KeyState raised(Enrolment.Floor floor) {
        if (floor.at().compareTo(mark) <= 0) {
            throw new IllegalArgumentException(floor.at() + " is not above the mark " + mark);
        }
        return with(floor.at(), withBytesOf(floor, withoutGuessesUpTo(floor.at())), floor.at(), seal);
    }

    /** The state with the sign bytes of a floor that is at the mark, so that they can be signed again. */
    public KeyState withBytesAtMark(Enrolment.Floor floor) {
        return with(mark, withBytesOf(floor, recent), horizon, seal);
    }

    /**
     * The state after lowering the mark. The reservations remain binding, unless the operator chose to forget them.
     * Open guesses are always kept and become ordinary reservations, because the run that made them may sign them
     * before it learns that the mark was lowered.
     *
     * <p>A lowering that forgets the reservations takes a lifted seal down with the mark. The key then starts as on a new
     * chain, with an unconfirmed mark, because the other signer may have used it on the restarted chain.
     *
     * @throws IllegalArgumentException if the lowering would reopen a position whose signed bytes are unknown
     */
    public KeyState lowered(Lowering done) {
        RecentReservations kept = done.forgotRecent()
                ? new RecentReservations(recent.ascending().stream()
                        .filter(reservation -> guessAt(reservation.at()).isPresent())
                        .toList())
                : recent;
        HeightRoundStep known = done.forgotRecent() ? done.to() : horizon;
        Optional<Doubt> anew = doubt.map(one -> Doubt.in(done.to(), one.trust().initial(), one.since()));
        Optional<Seal> nextSeal = seal;
        if (done.forgotRecent() && !sealed() && wasSealedAbove(done.to())) {
            nextSeal = Optional.of(new Seal(done.to(), true));
            anew = Optional.of(Doubt.in(done.to(), MarkTrust.WAITING_CHAIN, done.index()));
        }
        return new KeyState(
                key,
                enrolment,
                done.to(),
                kept,
                known,
                nextSeal,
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
     * The state after the key comes back from another signer. The floor is the last position that the other signer
     * signed. Reservations from before the seal are dropped, so they can no longer be reused.
     */
    public KeyState readmitted(Enrolment.Floor floor) {
        Seal lifted = new Seal(seal.orElseThrow().at(), true);
        return with(floor.at(), withBytesOf(floor, RecentReservations.NONE), floor.at(), Optional.of(lifted));
    }

    /** The state after unsealing a key that was never used elsewhere. The mark and the reservations are unchanged. */
    public KeyState readmittedUnused() {
        return with(
                mark, recent, horizon, Optional.of(new Seal(seal.orElseThrow().at(), true)));
    }

    /** Returns this state with the pause replaced. An empty argument resumes the key. */
    public KeyState with(Optional<Pause> next) {
        return new KeyState(key, enrolment, mark, recent, horizon, seal, next, lowering, doubt, jump, guesses);
    }

    /**
     * The state after a pause ended at the given log index. Another signer may have used the key during the pause, so
     * all earlier evidence about the chain is discarded.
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

    /**
     * Returns this state with a new mark, and discards any jump. Guesses at or below the new mark are closed and become
     * ordinary reservations.
     */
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

    /** The horizon after adding one reservation, which evicts the lowest reservation if the list is full. */
    private HeightRoundStep horizonAfter(RecentReservations before) {
        return before.full() ? later(horizon, before.lowest()) : horizon;
    }

    private static RecentReservations withBytesOf(Enrolment.Floor floor, RecentReservations kept) {
        return floor.signBytes()
                .filter(_ -> kept.at(floor.at()).isEmpty())
                .map(bytes -> kept.with(new Reservation(floor.at(), bytes)))
                .orElse(kept);
    }

    private static HeightRoundStep later(HeightRoundStep one, HeightRoundStep other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
