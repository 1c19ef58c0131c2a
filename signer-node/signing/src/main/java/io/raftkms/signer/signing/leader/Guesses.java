package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The leader's guesses: it reserves the vote that the validator node will probably ask for next, so that the reservation
 * is committed when the node asks, and the signature waits for no other member.
 *
 * <ol>
 *   <li>{@link #expectPrevote}: a node that has received a proposal will ask for a prevote for it.
 *   <li>When a guess is committed, the key may compute its signature. That releases nothing. A threshold key only
 *       collects the signature shares of its partners.
 *   <li>{@link #answerTo}: if the node asks for what was guessed, the answer is ready, or will be when the guess is
 *       committed. {@link #settle} makes a vote that was signed this way the mark.
 *   <li>{@link #reserve}: anything else goes through the log. Guesses in its way are returned first. No signature leaves
 *       for a returned guess, and no guess is returned for which one may have left.
 *   <li>Each prevote for a block is followed by a guess of the precommit for it.
 *   <li>{@link #unused}: a guess that the node has not asked for is given up after {@link #LIFETIME}, or as soon as this run
 *       could not sign it: the key is paused, or this member leads no more.
 * </ol>
 *
 * <p>A guess is either signed or returned. The first request for its bytes marks it as signed before any signature can
 * leave, giving it up marks it as returned before any return is sent, and each happens only if the other has not. Time only
 * decides when this run gives a guess up. It never ends the guess in the ledger, because a process that stood still could
 * still sign it.
 *
 * <p>{@link Guess} has the rules for everybody else. Several nodes may ask at once, so whatever concerns a key happens under
 * one lock, up to the submission to the log.
 */
public final class Guesses {
    /** How long nothing is guessed after a handover of leadership has begun. */
    private static final Duration HANDOVER = Duration.ofSeconds(3);

    /** A handover does not wait longer for guesses to be returned. */
    private static final Duration RETURN_LIMIT = Duration.ofMillis(500);

    /** A node asks for its precommit sooner, unless the round fails or the chain is halted. */
    static final Duration LIFETIME = Duration.ofSeconds(3);

    private final ClusterMember member;
    private final SigningConditions conditions;
    private final long run;
    private final GuessListener listener;
    private final GuessRecord record;
    private final Release release;
    private final Clock clock;
    private final LongSupplier nanoTime;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<KeyId, OfKey> keys = new ConcurrentHashMap<>();
    private volatile long handoverNanos;
    private volatile boolean stopped;

    /** Counts what became of guesses. */
    @FunctionalInterface
    public interface GuessListener {
        void ended(String chainId, GuessResult result);
    }

    /**
     * A guess that answers a request.
     *
     * @param recorded completes when the signature may leave
     */
    record ReadyGuess(Reservation reservation, CompletableFuture<Void> recorded) {}

    /**
     * @param conditions say whether votes may be guessed
     * @param run drawn at random by this start
     * @param record proves after a crash what this run has not signed
     * @param release prepares the signature of each guess
     * @param clock for the time in guessed prevotes, which nobody compares
     * @param nanoTime a monotonic clock
     */
    public Guesses(
            ClusterMember member,
            SigningConditions conditions,
            long run,
            GuessListener listener,
            GuessRecord record,
            Release release,
            Clock clock,
            LongSupplier nanoTime) {
        this.member = member;
        this.conditions = conditions;
        this.run = run;
        this.listener = listener;
        this.record = record;
        this.release = release;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.handoverNanos = nanoTime.getAsLong() - HANDOVER.toNanos();
    }

    /**
     * Guesses the prevote for a block that a node has received. Only where the key can vote next: otherwise a node that lies
     * could have votes at other positions refused.
     */
    public void expectPrevote(KeyId key, long height, int round, BlockId block) {
        Optional<KeyState> state = member.ledger().key(key);
        if (conditions.mayGuess(key) && state.isPresent() && block.isComplete()) {
            HeightRoundStep mark = state.get().mark();
            boolean sameRound = height == mark.height() && round == mark.round();
            boolean nextRound =
                    height == mark.height() ? round - mark.round() == 1 : height - mark.height() == 1 && round == 0;
            if (sameRound || (nextRound && mark.step() == Step.PRECOMMIT)) {
                CanonicalVote stock = new CanonicalVote(
                        Step.PREVOTE.messageType(), height, round, block, clock.instant(), key.chainId());
                of(key).guess(conditions.network(key.chainId()).canonical(stock));
            }
        }
    }

    /**
     * Submits a reservation, and right behind it the guess of the precommit, if it is a prevote for a block. A precommit takes
     * the time of the node's prevote, since a time before the block's would spoil the clock of the chain.
     */
    CompletableFuture<Submission> reserve(Command.Reserve command) {
        return of(command.key()).reserve(command);
    }

    /**
     * After a vote was signed from a guess, makes it the mark, and guesses what follows. The ledger may have moved on already.
     *
     * @param asked the request, with the time of the node
     */
    void settle(KeyId key, Reservation signed, Reservation asked) {
        of(key).settle(signed, asked);
    }

    private OfKey of(KeyId key) {
        return keys.computeIfAbsent(key, OfKey::new);
    }

    private static Optional<CanonicalVote> precommitAfter(Reservation prevote) {
        return prevote.at().step() == Step.PREVOTE
                        && CanonicalMessage.parse(prevote.signBytes()).orElse(null) instanceof CanonicalVote vote
                        && !vote.blockId().isNil()
                ? Optional.of(new CanonicalVote(
                        Step.PRECOMMIT.messageType(),
                        vote.height(),
                        vote.round(),
                        vote.blockId(),
                        vote.timestamp(),
                        vote.chainId(),
                        vote.dated()))
                : Optional.empty();
    }

    /**
     * The reservation that answers a request, if this run has guessed it; it completes empty if the log has to decide
     * after all. Empty if nothing was guessed at this position, or something else.
     */
    Optional<CompletableFuture<Optional<ReadyGuess>>> answerTo(KeyId key, Reservation asked) {
        OfKey ofKey = keys.get(key);
        return ofKey == null ? Optional.empty() : ofKey.answerTo(asked);
    }

    /**
     * Whether this run can still return a guess at this position, or has returned it. Then only the log can decide, because
     * the ledger here may have the guess.
     */
    boolean leavesOpen(KeyId key, HeightRoundStep at) {
        OfKey ofKey = keys.get(key);
        return ofKey != null && ofKey.leavesOpen(at);
    }

    /**
     * Returns every guess from which nothing was signed, makes the others the mark, and guesses nothing for a while, so that
     * the next leader or signer, or this one after a lowering, can sign whatever it is asked for. Completes when that is done, or takes too long.
     */
    public CompletableFuture<Void> beforeHandover() {
        handoverNanos = nanoTime.getAsLong();
        CompletableFuture<?>[] ends =
                keys.values().stream().flatMap(key -> key.endAll().stream()).toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(ends)
                .orTimeout(RETURN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(late -> null);
    }

    /**
     * Gives up the guesses that are too old or cannot be signed, and lists all that were given up and may still be open.
     * Nothing was and nothing will be signed from them, so the caller may return them at any time.
     */
    public List<Command.Return> unused() {
        return keys.values().stream().flatMap(key -> key.unused().stream()).toList();
    }

    /**
     * Whether a guess of an earlier run of this member may be returned, which allows other bytes at its position. The record
     * in an older copy of the data directory is no proof: the vote may have been signed after the copy was made.
     */
    public boolean mayReturnOfEarlierRun(KeyId key, Guess guess) {
        return record.provesUnused(key, guess) && !conditions.isOutdated(key);
    }

    /** For a member that stops: guesses nothing more, and {@link #unused} gives up every guess that was not asked for. */
    public void stop() {
        stopped = true;
    }

    /** What this run has guessed for one key. */
    private final class OfKey {
        private final KeyId key;
        private final List<Own> open = new ArrayList<>();

        OfKey(KeyId key) {
            this.key = key;
        }

        synchronized void guess(CanonicalVote vote) {
            Optional<KeyState> state = member.ledger().key(key);
            HeightRoundStep at = vote.at().orElseThrow();
            open.removeIf(own ->
                    state.isEmpty() || own.guess.at().compareTo(state.get().mark()) <= 0 || isOver(own));
            boolean possible = !stopped
                    && conditions.mayGuess(key)
                    && release.allowsGuesses(key)
                    && member.ledger().version() >= KnownVersions.firstWithGuesses()
                    && member.leadership().ready()
                    && nanoTime.getAsLong() - handoverNanos >= HANDOVER.toNanos()
                    && state.filter(one -> one.doubt().isEmpty() && !hasOfEarlierRun(one))
                            .isPresent();
            if (!possible
                    || at.compareTo(state.get().mark()) <= 0
                    || open.size() == Guess.MOST_OPEN
                    || open.stream().anyMatch(own -> own.guess.at().compareTo(at) >= 0)) {
                return;
            }
            Reservation expected = new Reservation(at, vote.signBytes());
            Guess guess = new Guess(at, member.self().toString(), run, numbers.incrementAndGet());
            record.making(key, guess);
            Own own = new Own(guess, expected, nanoTime.getAsLong(), clock.instant());
            own.made = member.submit(new Command.Guess(key, guess, expected.signBytes()))
                    .thenApply(outcome -> prepare(own, outcome));
            open.add(own);
            release.askAhead(key, vote);
        }

        /** The ledger took the guess and no longer has it: it was returned, or the mark passed it and was lowered since. */
        private boolean isOver(Own own) {
            return own.made.isDone()
                    && !own.made.isCompletedExceptionally()
                    && isTaken(own.made.join())
                    && !isInLedger(own.guess);
        }

        /** Takes no lock, since it usually runs on the thread that applies the log. */
        private Submission prepare(Own own, Submission outcome) {
            if (isTaken(outcome) && maySign(own.guess) && !own.returned) {
                release.signAhead(key, own.expected.signBytes());
            }
            return outcome;
        }

        /** Its record is still needed to free that guess, and would be overwritten. */
        private boolean hasOfEarlierRun(KeyState state) {
            String self = member.self().toString();
            return state.guesses().stream().anyMatch(guess -> guess.member().equals(self) && guess.run() != run);
        }

        synchronized Optional<CompletableFuture<Optional<ReadyGuess>>> answerTo(Reservation asked) {
            // The periodic check does not run while the process stands still.
            at(asked.at()).filter(own -> !own.signed && isOld(own)).ifPresent(own -> own.returned = true);
            // Once the guess is over, the ledger answers. So it does for a paused key, whose guess then stays unused.
            Optional<Own> found = at(asked.at())
                    .filter(own -> !own.returned && DoubleSignRule.differInTimeOnly(own.expected, asked))
                    .filter(own -> !own.made.isDone() || isOpen(asked.at()))
                    .filter(own -> !own.made.isDone() || maySign(own.guess));
            if (found.isEmpty()) {
                return Optional.empty();
            }
            Own own = found.get();
            CompletableFuture<Void> recorded = record.signing(key, own.guess);
            if (!own.signed) {
                listener.ended(key.chainId(), own.made.isDone() ? GuessResult.RIGHT : GuessResult.LATE);
            }
            own.signed = true;
            recorded.whenComplete((done, failure) -> {
                if (failure != null) {
                    forget(own);
                }
            });
            if (!own.made.isDone()) {
                // The other validators prevote meanwhile, so the node will ask for the precommit right after this
                // answer.
                precommitAfter(asked).ifPresent(this::guess);
            }
            return Optional.of(own.made.thenApply(outcome -> isTaken(outcome) && maySign(own.guess)
                    ? Optional.of(new ReadyGuess(own.expected, recorded))
                    : forget(own)));
        }

        /** The ledger that is applied here decides, not the one that the guess was made on. */
        private boolean maySign(Guess guess) {
            return member.leadership().ready()
                    && member.ledger()
                            .key(key)
                            .filter(state -> state.guesses().contains(guess)
                                    && !state.sealed()
                                    && state.doubt().isEmpty()
                                    && state.pause()
                                            .filter(pause ->
                                                    pause.covers(guess.at().height()))
                                            .isEmpty())
                            .isPresent();
        }

        /** The next request at this position goes through the log. Its bytes, if the guess is open, are the guessed ones. */
        private synchronized Optional<ReadyGuess> forget(Own own) {
            open.remove(own);
            return Optional.empty();
        }

        synchronized CompletableFuture<Submission> reserve(Command.Reserve command) {
            Reservation asked = command.reservation();
            HeightRoundStep mark = member.ledger().key(key).map(KeyState::mark).orElse(HeightRoundStep.ZERO);
            if (asked.at().compareTo(mark) <= 0) {
                return member.submit(command);
            }
            open.removeIf(own -> own.returned && isOver(own));
            for (Own own : List.copyOf(open)) {
                boolean inTheWay = own.guess.at().compareTo(asked.at()) > 0
                        || (own.guess.at().equals(asked.at()) && !DoubleSignRule.differInTimeOnly(own.expected, asked));
                if (inTheWay && !own.signed) {
                    if (!own.returned) {
                        listener.ended(key.chainId(), GuessResult.WRONG);
                    }
                    // Again if it was returned before: that may have been lost with the leadership.
                    CompletableFuture<Submission> unused = giveBack(own);
                } else if (inTheWay) {
                    // The signed vote comes first, so that the ledger refuses this request as a conflict.
                    makeMark(own.expected);
                }
            }
            CompletableFuture<Submission> submitted = member.submit(command);
            precommitAfter(asked).ifPresent(this::guess);
            return submitted;
        }

        synchronized void settle(Reservation signed, Reservation asked) {
            makeMark(signed);
            precommitAfter(asked).ifPresent(this::guess);
        }

        /** Empty if the guess is over already. */
        private Optional<CompletableFuture<Submission>> makeMark(Reservation signed) {
            return isOpen(signed.at())
                    ? Optional.of(member.submit(new Command.Reserve(key, signed)))
                    : Optional.empty();
        }

        private boolean isOpen(HeightRoundStep at) {
            return member.ledger()
                    .key(key)
                    .filter(state -> state.guessAt(at).isPresent())
                    .isPresent();
        }

        synchronized boolean leavesOpen(HeightRoundStep at) {
            return at(at).filter(own -> !own.signed).isPresent();
        }

        synchronized List<Command.Return> unused() {
            List<Command.Return> unused = new ArrayList<>();
            for (Own own : open) {
                boolean underWay = !own.made.isDone();
                if (!own.signed && (stopped || isOld(own) || (!underWay && !maySign(own.guess)))) {
                    own.returned = true;
                }
                if (own.returned && (underWay || isInLedger(own.guess))) {
                    unused.add(new Command.Return(key, own.guess));
                }
            }
            return unused;
        }

        /** By either clock, since the monotonic one may stand still with a virtual machine. */
        private boolean isOld(Own own) {
            return nanoTime.getAsLong() - own.madeNanos >= LIFETIME.toNanos()
                    || !clock.instant().isBefore(own.madeAt.plus(LIFETIME));
        }

        private boolean isInLedger(Guess guess) {
            return member.ledger()
                    .key(key)
                    .flatMap(state -> state.guessAt(guess.at()))
                    .equals(Optional.of(guess));
        }

        synchronized List<CompletableFuture<Submission>> endAll() {
            return List.copyOf(open).stream()
                    .map(own -> own.signed ? makeMark(own.expected) : Optional.of(giveBack(own)))
                    .flatMap(Optional::stream)
                    .toList();
        }

        private CompletableFuture<Submission> giveBack(Own own) {
            own.returned = true;
            CompletableFuture<Submission> result = member.submit(new Command.Return(key, own.guess));
            return result.thenApply(outcome -> {
                if (outcome instanceof Submission.Applied applied
                        && applied.answer().equals(new Answer.Returned(true))) {
                    forget(own);
                }
                return outcome;
            });
        }

        private Optional<Own> at(HeightRoundStep position) {
            return open.stream().filter(own -> own.guess.at().equals(position)).findFirst();
        }
    }

    private static boolean isTaken(Submission outcome) {
        return outcome instanceof Submission.Applied applied
                && applied.answer() instanceof Answer.Guessed guessed
                && guessed.taken();
    }

    /** One guess of this run; changed only under the lock of its key. */
    private static final class Own {
        private final Guess guess;
        private final Reservation expected;
        private final long madeNanos;
        private final Instant madeAt;
        private CompletableFuture<Submission> made;
        private boolean signed;
        private volatile boolean returned;

        Own(Guess guess, Reservation expected, long madeNanos, Instant madeAt) {
            this.guess = guess;
            this.madeNanos = madeNanos;
            this.madeAt = madeAt;
            this.expected = expected;
        }
    }
}
