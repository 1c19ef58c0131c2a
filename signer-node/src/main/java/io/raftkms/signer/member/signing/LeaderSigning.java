package io.raftkms.signer.member.signing;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.ClusterMember.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.RawBytesGuard;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.common.PhaseTimes;
import io.raftkms.signer.common.PhaseTimes.Phase;
import io.raftkms.signer.common.key.VerifiedKey;
import io.raftkms.signer.common.message.Reason;
import io.raftkms.signer.common.message.ReasonCode;
import io.raftkms.signer.member.signing.Guesses.ReadyGuess;
import io.raftkms.signer.member.signing.LeaderRequest.ForwardCodec;
import io.raftkms.signer.member.signing.LeaderRequest.ForwardCodec.ForwardFormatException;
import io.raftkms.signer.member.signing.LeaderRequest.RawBytesRequest;
import io.raftkms.signer.member.signing.LeaderRequest.SigningRequest;
import io.raftkms.signer.member.signing.SignatureService.SignatureResult;
import io.raftkms.signer.member.signing.SignatureService.SignatureResult.Refused;
import io.raftkms.signer.member.signing.SignatureService.SignatureResult.Signed;
import io.raftkms.signer.member.signing.SignatureService.SignatureResult.Unanswered;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's part of a signature:
 *
 * <ol>
 *   <li>{@link #sign}: a request comes from a link of this member, or through {@link #signForwarded} from another one.
 *   <li>If the applied state already contains the decision, the leader answers at once. The applied state counts only
 *       while this member is a {@code ready} leader, which has applied every entry that it had when its leadership
 *       began. Otherwise a caller could get an answer from a member that is no longer the leader, or lags behind.
 *   <li>If the leader has guessed this vote ({@link Guesses}), its reservation is committed already.
 *   <li>Any other request goes through the log. When a majority has its entry on disk, {@code DoubleSignRule} decides,
 *       and a reservation becomes the mark.
 *   <li>{@link Release}: the key signs the bytes of the decision, and the signature is verified.
 *   <li>The answer goes to the link that asked, which reports it.
 * </ol>
 *
 * <p>If the leader dies after the commit, the next leader has the reservation too. It answers the repeated request in
 * step 2, with a signature of the same bytes.
 */
public final class LeaderSigning {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderSigning.class);

    /** About the time that a guessed vote needs to reach the node. */
    private static final long SETTLE_PRECOMMIT_MILLIS = 3;

    private final ClusterMember member;
    private final Release release;
    private final LongSupplier nanoTime;
    private final DecisionListener unlogged;
    private final PhaseTimes times;
    private final RequestOrigins origins;
    private final Predicate<String> rawBytes;
    private final BiPredicate<KeyState, Reservation> evidence;
    private final Guesses guesses;
    private final ScheduledExecutorService later;

    /** Receives decisions of the leader that have no entry in the log. Must return at once. */
    @FunctionalInterface
    public interface DecisionListener {
        /** Ignores all decisions. */
        DecisionListener NONE = (key, validator, asked, decision, ledger) -> {};

        void answered(KeyId key, String validator, Reservation asked, Decision decision, LedgerState ledger);

        /**
         * The leader signed or refused Celestia's raw bytes, of which the log knows nothing.
         *
         * @param validator the link that asked
         * @param refusal the reason; empty if they were signed
         */
        default void decidedRawBytes(
                KeyId key, String validator, PrivvalRequest.SignRawBytes asked, Optional<Reason> refusal) {}
    }

    /**
     * @param nanoTime a monotonic clock
     * @param unlogged receives the answers that are not in the log
     * @param times receives how long commits take
     * @param origins receives which member asked
     * @param rawBytes whether the configuration of this member allows Celestia's raw bytes on a chain
     * @param evidence whether a request counts as evidence of where its chain is; must return at once
     * @param guesses reserves what a node will ask for next
     * @param later runs what a signature does not have to wait for
     */
    public LeaderSigning(
            ClusterMember member,
            Release release,
            LongSupplier nanoTime,
            DecisionListener unlogged,
            PhaseTimes times,
            RequestOrigins origins,
            Predicate<String> rawBytes,
            BiPredicate<KeyState, Reservation> evidence,
            Guesses guesses,
            ScheduledExecutorService later) {
        this.member = member;
        this.release = release;
        this.nanoTime = nanoTime;
        this.unlogged = unlogged;
        this.times = times;
        this.origins = origins;
        this.rawBytes = rawBytes;
        this.evidence = evidence;
        this.guesses = guesses;
        this.later = later;
    }

    /** Answers a request that a follower has forwarded; the result is the reply of the peer call. */
    public CompletableFuture<byte[]> signForwarded(MemberId caller, byte[] request, Duration deadline) {
        try {
            return sign(caller, ForwardCodec.decodeRequest(request), deadline).thenApply(ForwardCodec::encode);
        } catch (ForwardFormatException e) {
            return unanswered(ReasonCode.BAD_PEER_MESSAGE.because(
                            "request from " + caller.name() + " is not valid: " + e.getMessage()))
                    .thenApply(ForwardCodec::encode);
        }
    }

    /**
     * Answers a request.
     *
     * @param by the member with the link
     * @param remaining time until the caller stops waiting for the answer
     */
    CompletableFuture<SignatureResult> sign(MemberId by, LeaderRequest request, Duration remaining) {
        origins.asked(by);
        if (request instanceof RawBytesRequest raw) {
            return signRawBytes(raw, remaining);
        }
        SigningRequest signing = (SigningRequest) request;
        CompletableFuture<SignatureResult> result = decideAndSign(signing, remaining);
        if (signing.reservation().at().step() == Step.PRECOMMIT) {
            // The answer does not depend on the listener, which may fail while the member closes.
            CompletableFuture<SignatureResult> unused =
                    result.whenComplete((answer, failure) -> origins.answeredPrecommit());
        }
        return result;
    }

    private CompletableFuture<SignatureResult> decideAndSign(SigningRequest request, Duration remaining) {
        long startNanos = nanoTime.getAsLong();
        long askedNanos = System.nanoTime();
        if (!release.hasKey(request.key())) {
            return noUsableKey(request);
        }
        Optional<Reason> unsignable = release.whyUnsignable(request);
        if (unsignable.isPresent()) {
            return CompletableFuture.completedFuture(Refused.byMember(unsignable.get()));
        }
        Optional<CompletableFuture<Optional<ReadyGuess>>> guessed =
                guesses.answerTo(request.key(), request.reservation());
        if (guessed.isPresent()) {
            return guessed.get()
                    .thenCompose(ready -> ready.map(one ->
                                    signGuessed(request, one, remaining.minusNanos(nanoTime.getAsLong() - startNanos)))
                            .orElseGet(() -> notCommitted("the vote was guessed, but the log has to decide")));
        }
        boolean ready = member.leadership().ready()
                && !guesses.leavesOpen(request.key(), request.reservation().at());
        LedgerState ledger = member.ledger();
        Optional<Decision> applied = ready ? ledger.preview(request.key(), request.reservation()) : Optional.empty();
        if (applied.isPresent()) {
            report(() -> unlogged.answered(
                    request.key(), request.validator(), request.reservation(), applied.get(), ledger));
            return release.resultOf(request, applied.get(), remaining);
        }
        // The log names the node's connection only where it can confirm a mark: see NodeEvidence.
        boolean counts = ledger.key(request.key())
                .filter(state -> evidence.test(state, request.reservation()))
                .isPresent();
        long connection = counts ? request.connection() : 0;
        Command.Reserve command = new Command.Reserve(request.key(), request.reservation(), connection);
        return guesses.reserve(command).thenCompose(outcome -> {
            if (outcome instanceof Submission.NoOutcome unknown) {
                return notCommitted(unknown.reason());
            }
            Submission.Applied committed = (Submission.Applied) outcome;
            committed.times().ifPresent(passed -> {
                times.took(Phase.SUBMIT, passed.appended() - askedNanos);
                times.took(Phase.REPLICATE, passed.committed() - passed.appended());
                times.took(Phase.APPLY, System.nanoTime() - passed.committed());
            });
            Duration left = remaining.minusNanos(nanoTime.getAsLong() - startNanos);
            return committed.answer() instanceof Answer.Decided decided
                    ? release.resultOf(request, decided.decision(), left)
                    : defect("the ledger answered a reservation without a decision");
        });
    }

    /**
     * The bytes are committed already. What follows from a prevote in the log is urgent, since it includes the guess of the
     * precommit. What follows from a precommit is not, and would compete with the answer for the disk and the processors.
     */
    private CompletableFuture<SignatureResult> signGuessed(
            SigningRequest request, ReadyGuess ready, Duration remaining) {
        Reservation guessed = ready.reservation();
        CompletableFuture<SignatureResult> result = release.resultOf(request, new Decision.Reserve(guessed), remaining);
        Runnable settle = () -> guesses.settle(request.key(), guessed, request.reservation());
        try {
            if (guessed.at().step() == Step.PRECOMMIT) {
                Future<?> unused = later.schedule(settle, SETTLE_PRECOMMIT_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                later.execute(settle);
            }
        } catch (RejectedExecutionException closing) {
            LOG.debug("signed while the member is closing");
        }
        return result.thenCombine(ready.recorded(), (signed, durable) -> signed)
                .exceptionally(failure -> new Unanswered(ReasonCode.DISK_FAILED.because(PlainCause.of(failure))));
    }

    /**
     * Signs Celestia's raw bytes (promise S8). Such a signature can never count as a vote, so there is nothing to
     * reserve. But the key must be allowed to sign: enrolled, neither sealed nor paused. A member that no longer leads
     * could miss a seal or a pause. So the leader first makes sure that its ledger has everything committed before.
     */
    private CompletableFuture<SignatureResult> signRawBytes(RawBytesRequest asked, Duration remaining) {
        long startNanos = nanoTime.getAsLong();
        String chain = asked.key().chainId();
        Optional<Reason> refusal = rawBytes.test(chain)
                ? RequestLimits.violation(asked.request())
                        .map(ReasonCode.INVALID_REQUEST::because)
                        .or(() -> release.whyUnsignable(asked))
                : Optional.of(ReasonCode.RAW_BYTES_OFF.because(
                        chain, "the leader, " + member.self().name() + ","));
        CompletableFuture<SignatureResult> result;
        if (refusal.isPresent()) {
            result = CompletableFuture.completedFuture(Refused.byMember(refusal.get()));
        } else if (!release.hasKey(asked.key())) {
            result = noUsableKey(asked);
        } else {
            result = member.ledgerIsCurrent().thenCompose(doubt -> {
                if (doubt.isPresent()) {
                    return notCommitted(doubt.get());
                }
                Duration left = remaining.minusNanos(nanoTime.getAsLong() - startNanos);
                return barred(asked.key()).map(LeaderSigning::refused).orElseGet(() -> release.resultOf(asked, left));
            });
        }
        return result.thenApply(answer -> {
            if (!(answer instanceof Unanswered)) {
                Optional<Reason> reason =
                        answer instanceof Refused refused ? Optional.of(refused.reason()) : Optional.empty();
                report(() -> unlogged.decidedRawBytes(asked.key(), asked.validator(), asked.request(), reason));
            }
            return answer;
        });
    }

    /**
     * Why the key may not sign raw bytes now, if it may not. A pause from some height on counts at once, because raw
     * bytes have no height to compare.
     */
    private Optional<Reason> barred(KeyId key) {
        Optional<KeyState> state = member.ledger().key(key);
        if (state.isEmpty()) {
            return Optional.of(ReasonCode.NOT_ENROLLED.because(key.chainId()));
        }
        if (state.get().sealed()) {
            return Optional.of(ReasonCode.SEALED.because(key.chainId()));
        }
        return state.get()
                .pause()
                .map(pause -> ReasonCode.PAUSED.because(key.chainId()).adding(", which stops raw bytes at once"));
    }

    private static void report(Runnable decision) {
        try {
            decision.run();
        } catch (RuntimeException defect) {
            LOG.error("an observer of answers failed; the answer is unaffected", defect);
        }
    }

    private static CompletableFuture<SignatureResult> noUsableKey(LeaderRequest request) {
        return unanswered(ReasonCode.KEY_UNUSABLE.because(request.key().chainId()));
    }

    private static CompletableFuture<SignatureResult> refused(Reason reason) {
        return CompletableFuture.completedFuture(new Refused(reason));
    }

    private static CompletableFuture<SignatureResult> notCommitted(String why) {
        return unanswered(ReasonCode.NOT_COMMITTED.because(why));
    }

    private static CompletableFuture<SignatureResult> defect(String what) {
        return unanswered(ReasonCode.DEFECT.because(what));
    }

    private static CompletableFuture<SignatureResult> unanswered(Reason reason) {
        return CompletableFuture.completedFuture(new Unanswered(reason));
    }

    /**
     * Turns a committed decision into a signature or a refusal. It signs the bytes of the decision, never those of the
     * request. Only the vote extension comes from the request, and it is signed separately: a repeated precommit may
     * bring another one, which is no double signature. Every signature comes from a key that verifies its signatures.
     */
    public static final class Release {
        /**
         * With less time than this, a missed deadline would say nothing about the key, but would still count against
         * it.
         */
        static final Duration SHORTEST = Duration.ofMillis(50);

        private final Function<KeyId, Optional<VerifiedKey>> keys;
        private final Consumer<RefusalReason> refusals;

        /**
         * @param keys returns the keys with which this member can sign
         * @param refusals receives the reason of each refusal; must return at once
         */
        public Release(Function<KeyId, Optional<VerifiedKey>> keys, Consumer<RefusalReason> refusals) {
            this.keys = keys;
            this.refusals = refusals;
        }

        boolean hasKey(KeyId key) {
            return keys.apply(key)
                    .map(health -> health.report().condition() != VerifiedKey.Condition.UNUSABLE)
                    .orElse(false);
        }

        /** See {@link VerifiedKey#signAhead}. The signature leaves only through {@link #resultOf}, like any other. */
        public void signAhead(KeyId key, ByteString reserved) {
            keys.apply(key).ifPresent(found -> found.signAhead(reserved));
        }

        /** Why the key cannot sign the vote extension or the raw bytes of a request; empty if it can, or need not. */
        Optional<Reason> whyUnsignable(LeaderRequest request) {
            if (request instanceof RawBytesRequest raw) {
                String what = "the request " + raw.request().uniqueId();
                return whyUnsignable(
                        raw.key(), "raw bytes", what, raw.signBytes().size());
            }
            SigningRequest signing = (SigningRequest) request;
            return signing.extensionBytes()
                    .filter(extension -> !signing.extensionIsEmpty())
                    .flatMap(extension ->
                            whyUnsignable(signing.key(), "vote extensions", "the vote extension", extension.size()));
        }

        private Optional<Reason> whyUnsignable(KeyId key, String kind, String what, int size) {
            return keys.apply(key)
                    .map(VerifiedKey::traits)
                    .flatMap(traits -> {
                        if (!traits.signsText()) {
                            return Optional.of("the key is in " + traits.place() + ", which signs no " + kind);
                        }
                        return size <= traits.largestMessage()
                                ? Optional.empty()
                                : Optional.of(what + " has " + size + " bytes to sign, and the key is in "
                                        + traits.place() + ", which signs at most " + traits.largestMessage());
                    })
                    .map(ReasonCode.KEY_CANNOT_SIGN::because);
        }

        /**
         * Answers a request according to a decision that this member has applied.
         *
         * @param remaining time until the caller stops waiting for the answer
         */
        CompletableFuture<SignatureResult> resultOf(SigningRequest request, Decision decision, Duration remaining) {
            if (decision instanceof Decision.Refuse refuse) {
                refusals.accept(refuse.reason());
                return refused(
                        Reason.of(request.key().chainId(), request.reservation().at(), refuse));
            }
            ByteString reserved = decision instanceof Decision.Reserve reserve
                    ? reserve.reservation().signBytes()
                    : ((Decision.Reuse) decision).signBytes();
            return ifPossible(request.key(), remaining, key -> sign(key, reserved, request, remaining));
        }

        /**
         * Signs Celestia's raw bytes, for a key that may sign. Checks once more that nobody can read the signed bytes
         * as a vote, a proposal or an extension.
         *
         * @param remaining time until the caller stops waiting for the answer
         */
        CompletableFuture<SignatureResult> resultOf(RawBytesRequest request, Duration remaining) {
            ByteString bytes = request.signBytes();
            if (RawBytesGuard.looksCanonical(bytes)) {
                return refused(ReasonCode.INVALID_REQUEST.because(
                        "the raw bytes could be read as a vote, a proposal or an extension"));
            }
            return ifPossible(
                    request.key(),
                    remaining,
                    key -> key.sign(bytes, remaining)
                            .thenApply(signature -> new Signed(signature, RawBytesRequest.NO_TIME, Optional.empty())));
        }

        private CompletableFuture<SignatureResult> ifPossible(
                KeyId id, Duration remaining, Function<VerifiedKey, CompletableFuture<SignatureResult>> signing) {
            // Without time the caller has stopped waiting. Asking the key now would fail, and count against its health.
            if (remaining.compareTo(SHORTEST) < 0) {
                return unanswered(ReasonCode.TOO_LATE.because());
            }
            Optional<VerifiedKey> key = keys.apply(id);
            if (key.isEmpty()) {
                return unanswered(ReasonCode.KEY_UNUSABLE.because(id.chainId()));
            }
            return signing.apply(key.get())
                    .exceptionally(failure -> new Unanswered(ReasonCode.KEY_FAILED.because(PlainCause.of(failure))));
        }

        private static CompletableFuture<SignatureResult> sign(
                VerifiedKey key, ByteString reserved, SigningRequest request, Duration remaining) {
            Optional<CanonicalMessage> message = CanonicalMessage.parse(reserved);
            if (message.isEmpty()
                    || !message.get()
                            .at()
                            .equals(Optional.of(request.reservation().at()))) {
                return defect("the decision is about another position");
            }
            Instant timestamp = message.get() instanceof CanonicalVote vote
                    ? vote.timestamp()
                    : ((CanonicalProposal) message.get()).timestamp();
            Optional<ByteString> extension =
                    request.extensionIsEmpty() && !key.traits().signsText()
                            ? Optional.empty()
                            : request.extensionBytes();
            if (extension.isPresent() && !isPrecommitForBlock(message.get())) {
                return defect("an extension belongs to a precommit for a block only");
            }
            CompletableFuture<ByteString> signature = key.sign(reserved, remaining);
            if (extension.isEmpty()) {
                return signature.thenApply(bytes -> new Signed(bytes, timestamp, Optional.empty()));
            }
            // Each signature with shares takes a round trip, so the two go at the same time.
            CompletableFuture<ByteString> extended = key.share().isPresent()
                    ? key.sign(extension.get(), remaining)
                    : signature.thenCompose(bytes -> key.sign(extension.get(), remaining));
            return signature.thenCombine(
                    extended, (bytes, extensionBytes) -> new Signed(bytes, timestamp, Optional.of(extensionBytes)));
        }

        private static boolean isPrecommitForBlock(CanonicalMessage message) {
            return message instanceof CanonicalVote vote
                    && vote.messageType() == Step.PRECOMMIT.messageType()
                    && !vote.blockId().isNil();
        }
    }
}
