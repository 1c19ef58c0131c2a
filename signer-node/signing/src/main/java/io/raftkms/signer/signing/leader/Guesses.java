package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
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
 * Manages the leader's guesses. The leader reserves the vote that the validator node will probably request next. When
 * the request arrives, the reservation is already committed, so the signature does not have to wait for other members.
 * To <em>return</em> a guess means to cancel its reservation in the ledger. A <em>run</em> is the lifetime of one
 * member process.
 *
 * <ol>
 *   <li>{@link #expectPrevote}: a node that has received a proposal is expected to request a prevote for it.
 *   <li>When a guess is committed, the key may compute its signature, but does not release it. A threshold key only
 *       collects the signature shares of its partners.
 *   <li>{@link #answerTo}: if the node requests the guessed vote, the answer is ready as soon as the guess is
 *       committed. {@link #settle} then advances the mark to the signed vote.
 *   <li>{@link #reserve}: any other request goes through the log. Guesses that would block it are returned first. No
 *       signature is released for a returned guess, and a guess is never returned if its signature may have been
 *       released.
 *   <li>After each prevote for a block, the precommit for that block is guessed.
 *   <li>{@link #unused}: a guess that the node has not requested is abandoned after {@link #LIFETIME}, or as soon as
 *       this run can no longer sign it because the key is paused or this member is no longer the leader.
 * </ol>
 *
 * <p>A guess is either signed or returned, never both. The first request for its bytes flags it as signed before any
 * signature can be released. Abandoning it flags it as returned before the return is submitted. Each flag is set only
 * if the other is not. Time only determines when this run abandons a guess. A guess never expires in the ledger,
 * because a suspended process could still sign it later.
 *
 * <p>{@link Guess} describes the rules for all other members and runs. Several nodes may send requests concurrently, so
 * all work on a key happens under one lock, including the submission to the log.
 */
public final class Guesses {
    /** How long guessing is suspended after a leadership transfer has started. */
    private static final Duration HANDOVER = Duration.ofSeconds(3);

    /** The longest time that a handover waits for guesses to be returned. */
    private static final Duration RETURN_LIMIT = Duration.ofMillis(500);

    /** A node requests its precommit within this time, unless the round fails or the chain is halted. */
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

    /** Counts the outcomes of guesses. */
    @FunctionalInterface
    public interface GuessListener {
        void ended(String chainId, GuessResult result);
    }

    /**
     * A guess that answers a request.
     *
     * @param recorded completes when the signature may be released
     */
    record ReadyGuess(Reservation reservation, CompletableFuture<Void> recorded) {}

    /**
     * @param conditions determine whether votes may be guessed
     * @param run a random id chosen when the member starts
     * @param record proves after a crash which guesses this run has not signed
     * @param release prepares the signature of each guess
     * @param clock provides the timestamps of guessed prevotes, which are never compared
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
     * Guesses the prevote for a block that a node has received. A guess is made only at the position where the key can
     * vote next. Otherwise a dishonest node could cause votes at other positions to be refused.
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
     * Submits a reservation. If it is a prevote for a block, also submits the guess of the precommit immediately
     * afterward. The precommit uses the timestamp of the node's prevote, because a timestamp earlier than the block's
     * would distort the chain's clock.
     */
    CompletableFuture<Submission> reserve(Command.Reserve command) {
        return of(command.key()).reserve(command);
    }

    /**
     * Advances the mark to a vote that was signed from a guess, and guesses the next vote. The ledger may already have
     * advanced further.
     *
     * @param asked the request, with the node's timestamp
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
     * Returns a future of the reservation that answers a request, if this run guessed that request. The future
     * completes with empty if the request must go through the log after all. Returns no future if there is no matching
     * guess at this position.
     */
    Optional<CompletableFuture<Optional<ReadyGuess>>> answerTo(KeyId key, Reservation asked) {
        OfKey ofKey = keys.get(key);
        return ofKey == null ? Optional.empty() : ofKey.answerTo(asked);
    }

    /**
     * Returns whether this run has returned a guess at this position, or can still return it. In that case only the log
     * can decide, because the local ledger may still contain the guess.
     */
    boolean leavesOpen(KeyId key, HeightRoundStep at) {
        OfKey ofKey = keys.get(key);
        return ofKey != null && ofKey.leavesOpen(at);
    }

    /**
     * Returns every unsigned guess, advances the mark to the signed guesses, and suspends guessing for a while.
     * Afterward, no guess restricts the next leader or signer, or this member after the mark is lowered. Completes when
     * this is done or has timed out.
     */
    public CompletableFuture<Void> beforeHandover() {
        handoverNanos = nanoTime.getAsLong();
        CompletableFuture<?>[] ends =
                keys.values().stream().flatMap(key -> key.endAll().stream()).toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(ends)
                .orTimeout(RETURN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> null);
    }

    /**
     * Abandons the guesses that are too old or cannot be signed, and lists all abandoned guesses that may still be
     * open. They have not been signed and never will be, so the caller may return them at any time.
     */
    public List<Command.Return> unused() {
        return keys.values().stream().flatMap(key -> key.unused().stream()).toList();
    }

    /**
     * Checks whether a guess from an earlier run of this member may be returned, which allows different bytes at its
     * position. The record in an older copy of the data directory proves nothing, because the vote may have been signed
     * after the copy was made.
     */
    public boolean mayReturnOfEarlierRun(KeyId key, Guess guess) {
        return record.provesUnused(key, guess) && !conditions.isOutdated(key);
    }

    /**
     * Stops guessing when the member shuts down. From then on, {@link #unused} abandons every guess that was not
     * requested.
     */
    public void stop() {
        stopped = true;
    }

    /** This run's guesses for one key. */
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

        /**
         * Checks whether the ledger accepted the guess but no longer contains it. Either the guess was returned, or the
         * mark passed it and was later lowered.
         */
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

        /**
         * Checks for an open guess from an earlier run of this member. A new guess would overwrite the record that is
         * needed to free it.
         */
        private boolean hasOfEarlierRun(KeyState state) {
            String self = member.self().toString();
            return state.guesses().stream().anyMatch(guess -> guess.member().equals(self) && guess.run() != run);
        }

        synchronized Optional<CompletableFuture<Optional<ReadyGuess>>> answerTo(Reservation asked) {
            // Check the age here too, because the periodic check does not run while the process is suspended.
            at(asked.at()).filter(own -> !own.signed && isOld(own)).ifPresent(own -> own.returned = true);
            // The ledger decides once the guess is no longer open. It also decides for a paused key, whose guess stays
            // unused.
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
            recorded.whenComplete((_, failure) -> {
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

        /** Checks against the currently applied ledger, not the ledger at the time of the guess. */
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

        /**
         * Sends the next request at this position through the log. If the guess is still open, the guessed bytes are
         * used.
         */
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
                    // Submit the return even if it was submitted before, because it may have been lost in a leader
                    // change.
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

        /** Advances the mark to a signed guess. The result is empty if the guess is no longer open. */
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

        /** Checks both clocks, because the monotonic clock may stop while a virtual machine is suspended. */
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
