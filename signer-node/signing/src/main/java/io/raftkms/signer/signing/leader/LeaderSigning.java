package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Release.defect;
import static io.raftkms.signer.signing.leader.Release.unanswered;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.leader.Guesses.ReadyGuess;
import io.raftkms.signer.signing.leader.LeaderRequest.RawBytesRequest;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's part in creating a signature. A request comes from a link of this member ([#sign]) or from another
/// member ([#signForwarded]). A vote or proposal is decided on one of three paths, and [Release] then signs the bytes
/// of the decision. If several nodes share the key, the request may first wait in [RequestTurns].
///
/// The three paths; the first matching row applies:
///
/// | path                    | when                              | decided by                                         |
/// |-------------------------|-----------------------------------|----------------------------------------------------|
/// | [guessed][#signGuessed] | this run has guessed the vote;    | the ledger, when the guess was committed; see      |
/// |                         |   only with `guess_votes`         |   [Guesses]                                        |
/// | [applied][#signApplied] | the applied state already         | the applied state, which either reuses a           |
/// |                         |   contains the decision and may   |   reservation or refuses the request               |
/// |                         |   be used ([#appliedStateCounts]) |                                                    |
/// | [logged][#signLogged]   | in all other cases; this is the   | `DoubleSignRule`, once a majority has the entry on |
/// |                         |   default path                    |   disk; a reservation becomes the mark             |
///
/// Conditions in addition to the ledger's decision:
///
/// | applies to         | condition                                           | checked in                           |
/// |--------------------|-----------------------------------------------------|--------------------------------------|
/// | every signature    | this member has a usable key, and its record of     | [Release#hasKey], and again when the |
/// |                    |   signed heights is not ahead of the ledger         |   key signs                          |
/// | every signature    | the key's device can sign every part of the request | [Release#whyUnsignable]              |
/// | a vote or proposal | it has the format of the chain's network, and any   | [#whyNotOfNetwork]                   |
/// |                    |   second extension is on the network's allow-list   |                                      |
/// | a guess            | `guess_votes` is on, and the validator has less     | [SigningConditions#mayGuess]         |
/// |                    |   than a third of the voting power                  |                                      |
/// | a guess with a     | T is at most (N + 1) / 2                            | [Release#allowsGuesses]              |
/// |   threshold key    |                                                     |                                      |
/// | confirming a mark  | the request counts as evidence of the chain's       | [SigningConditions#countsAsEvidence] |
/// |                    |   current position                                  |                                      |
/// | raw bytes          | the chain's network allows them, the ledger is      | [#signRawBytes]                      |
/// |                    |   current, the key is enrolled and neither sealed   |                                      |
/// |                    |   nor paused, and the bytes do not belong to a      |                                      |
/// |                    |   height far above the mark                         |                                      |
///
/// [Guesses] is called only for keys for which guessing has been allowed at some point in this run. A guess from
/// another run or member needs no special handling here, because it is in the ledger and the rule takes it into
/// account.
///
/// If the leader fails after the commit, the next leader also has the reservation. It answers the repeated request on
/// the applied path, by signing the same bytes.
public final class LeaderSigning {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderSigning.class);

    /** The approximate time that a guessed vote takes to reach the node. */
    private static final long SETTLE_PRECOMMIT_MILLIS = 3;

    private final ClusterMember member;
    private final Release release;
    private final LongSupplier nanoTime;
    private final DecisionListener unlogged;
    private final PhaseTimes times;
    private final RequestOrigins origins;
    private final SigningConditions conditions;
    private final Guesses guesses;
    private final RequestTurns turns;
    private final Contradictions contradictions;
    private final ScheduledExecutorService later;
    private final RequestBudget budget = new RequestBudget();
    private final SharedAnswers copies;

    /**
     * @param nanoTime a monotonic clock
     * @param unlogged receives the answers that are not in the log
     * @param times receives how long commits take
     * @param origins receives the member that sent each request
     * @param conditions the same object that {@code guesses} uses
     * @param guesses reserves the vote that a node is expected to request next
     * @param turns delays a request for a better node of the same key
     * @param contradictions receives which node got each signature, and each conflict
     * @param later runs the tasks that a signature does not have to wait for
     */
    public LeaderSigning(
            ClusterMember member,
            Release release,
            LongSupplier nanoTime,
            DecisionListener unlogged,
            PhaseTimes times,
            RequestOrigins origins,
            SigningConditions conditions,
            Guesses guesses,
            RequestTurns turns,
            Contradictions contradictions,
            ScheduledExecutorService later) {
        this.member = member;
        this.release = release;
        this.nanoTime = nanoTime;
        this.unlogged = unlogged;
        this.times = times;
        this.origins = origins;
        this.conditions = conditions;
        this.guesses = guesses;
        this.turns = turns;
        this.contradictions = contradictions;
        this.later = later;
        this.copies = new SharedAnswers(nanoTime);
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
        return budget.run(request, () -> copies.answer(request, remaining, () -> answer(request, remaining)));
    }

    private CompletableFuture<SignatureResult> answer(LeaderRequest request, Duration remaining) {
        return switch (request) {
            case RawBytesRequest raw -> signRawBytes(raw, remaining);
            case SigningRequest signing -> signInTurn(signing, remaining);
        };
    }

    private CompletableFuture<SignatureResult> signInTurn(SigningRequest signing, Duration remaining) {
        CompletableFuture<SignatureResult> decided = release.hasKey(signing.key())
                ? turns.inTurn(signing, () -> member.ledger().key(signing.key()), remaining, left -> {
                    times.waitedForTurn(
                            signing.key().chainId(), remaining.minus(left).toNanos());
                    return decideAndSign(signing, left);
                })
                : noUsableKey(signing);
        CompletableFuture<SignatureResult> result = signing.secondExtension().isEmpty()
                ? decided
                : decided.thenApply(answer -> recordSecondExtension(signing, answer));
        if (signing.reservation().at().step() == Step.PRECOMMIT) {
            // The answer does not depend on the listener, which may fail while the member closes.
            CompletableFuture<SignatureResult> unused = result.whenComplete((_, _) -> origins.answeredPrecommit());
        }
        return result;
    }

    private CompletableFuture<SignatureResult> decideAndSign(SigningRequest request, Duration remaining) {
        long startNanos = nanoTime.getAsLong();
        long askedNanos = System.nanoTime();
        Optional<Reason> unsignable = whyNotOfNetwork(request).or(() -> release.whyUnsignable(request));
        if (unsignable.isPresent()) {
            return CompletableFuture.completedFuture(Refused.byMember(unsignable.get()));
        }
        Optional<CompletableFuture<Optional<ReadyGuess>>> guessed = conditions.mayHaveGuessed(request.key())
                ? guesses.answerTo(request.key(), request.reservation())
                : Optional.empty();
        if (guessed.isPresent()) {
            return guessed.get()
                    .thenCompose(ready -> ready.map(one ->
                                    signGuessed(request, one, remaining.minusNanos(nanoTime.getAsLong() - startNanos)))
                            .orElseGet(() -> notCommitted("the vote was guessed, but the guess cannot be used, so the"
                                    + " request must go through the Raft log")));
        }
        // The order matters: a ledger read before this member became ready could be missing entries.
        boolean counts = appliedStateCounts(request);
        LedgerState ledger = member.ledger();
        Optional<Decision> applied = counts ? ledger.preview(request.key(), request.reservation()) : Optional.empty();
        return applied.isPresent()
                ? signApplied(request, applied.get(), ledger, remaining)
                : signLogged(request, ledger, remaining, startNanos, askedNanos);
    }

    /**
     * Checks the request against the chain's network. The link has also checked this, but with the setting of its own
     * member or relay, which may be outdated.
     */
    private Optional<Reason> whyNotOfNetwork(SigningRequest asked) {
        String chain = asked.key().chainId();
        Network network = conditions.network(chain);
        if (!network.fits(asked.request(), asked.key().publicKey())) {
            Network shown = asked.network();
            return Optional.of(Reason.wrongNetwork(
                    chain, shown, shown.equals(network) ? "the member or relay that serves the node" : asSubject()));
        }
        return network.violation(asked.request()).map(ReasonCode.INVALID_REQUEST::because);
    }

    private String asSubject() {
        return "the leader, " + member.self().name() + ",";
    }

    /** Notifies the listener before the signature is released. */
    private SignatureResult recordSecondExtension(SigningRequest asked, SignatureResult answer) {
        if (answer instanceof SignatureResult.Signed && asked.request() instanceof PrivvalRequest.SignVote vote) {
            Network network = asked.network();
            network.secondExtension(vote)
                    .filter(network::needsRecord)
                    .ifPresent(raw -> report(
                            () -> unlogged.decidedRawBytes(asked.key(), asked.validator(), raw, Optional.empty())));
        }
        return answer;
    }

    /**
     * The applied state may be used only while this member is a {@code ready} leader, which has applied every entry
     * that it had when its leadership began. Otherwise a caller could get an answer from a member that is no longer the
     * leader, or lags behind. The applied state must also not be used at the position of an unsigned guess of this run,
     * because that guess may be returned at any moment.
     */
    private boolean appliedStateCounts(SigningRequest request) {
        return member.leadership().ready()
                && !(conditions.mayHaveGuessed(request.key())
                        && guesses.leavesOpen(
                                request.key(), request.reservation().at()));
    }

    /** The applied path. The decision creates no log entry, so it is reported to the listener. */
    private CompletableFuture<SignatureResult> signApplied(
            SigningRequest request, Decision decision, LedgerState ledger, Duration remaining) {
        report(() -> unlogged.answered(request.key(), request.validator(), request.reservation(), decision, ledger));
        return resultOf(request, decision, remaining);
    }

    /** All three paths end here. */
    private CompletableFuture<SignatureResult> resultOf(SigningRequest request, Decision decision, Duration remaining) {
        report(() -> {
            switch (decision) {
                case Decision.Reserve _, Decision.Reuse _ -> contradictions.granted(request);
                case Decision.Refuse refuse -> {
                    if (refuse.reason() == RefusalReason.CONFLICT && contradictions.conflict(request)) {
                        unlogged.contradicted(
                                request.key(), request.validator(), request.reservation(), member.ledger());
                    }
                }
            }
        });
        long askedNanos = nanoTime.getAsLong();
        CompletableFuture<SignatureResult> result = release.resultOf(request, decision, remaining);
        CompletableFuture<Void> unused =
                result.thenRun(() -> times.waitedForKey(request.key().chainId(), nanoTime.getAsLong() - askedNanos));
        return result;
    }

    /**
     * The logged path: nothing is signed before the reservation is committed and applied.
     *
     * @param startNanos when {@code remaining} began, according to the injected clock
     * @param askedNanos the same moment according to {@link System#nanoTime}, which the log uses for its times
     */
    private CompletableFuture<SignatureResult> signLogged(
            SigningRequest request, LedgerState ledger, Duration remaining, long startNanos, long askedNanos) {
        // The log entry identifies the node's connection only if the request can help confirm a mark; see NodeEvidence.
        boolean counts = ledger.key(request.key())
                .filter(state -> conditions.countsAsEvidence(state, request.reservation()))
                .isPresent();
        long connection = counts ? request.connection() : 0;
        Command.Reserve command = new Command.Reserve(request.key(), request.reservation(), connection);
        CompletableFuture<Submission> appended = appendToLog(command);
        if (!appended.isDone()) {
            release.askAhead(request, ledger);
        }
        return appended.thenCompose(outcome -> {
            times.waitedForCommit(request.key().chainId(), nanoTime.getAsLong() - startNanos);
            switch (outcome) {
                case Submission.NoOutcome unknown -> {
                    return notCommitted(unknown.reason());
                }
                case Submission.Applied committed -> {
                    committed.times().ifPresent(passed -> {
                        times.took(SigningPhase.SUBMIT, passed.appended() - askedNanos);
                        times.took(SigningPhase.REPLICATE, passed.committed() - passed.appended());
                        times.took(SigningPhase.APPLY, System.nanoTime() - passed.committed());
                    });
                    Duration left = remaining.minusNanos(nanoTime.getAsLong() - startNanos);
                    return committed.answer() instanceof Answer.Decided decided
                            ? resultOf(request, decided.decision(), left)
                            : defect("the ledger returned no decision for a reservation");
                }
            }
        });
    }

    /**
     * If this run guesses votes for the key, {@link Guesses} must order the reservation relative to its guesses. A
     * blocking guess is first returned if it is unsigned, or first becomes the mark if it is signed. This still applies
     * after a reload has disabled guessing, because a guess may still be open or in flight to the log.
     */
    private CompletableFuture<Submission> appendToLog(Command.Reserve command) {
        return conditions.mayGuess(command.key()) || conditions.mayHaveGuessed(command.key())
                ? guesses.reserve(command)
                : member.submit(command);
    }

    /**
     * The guessed path: the bytes are already committed. The follow-up log entries for a prevote are urgent, because
     * they include the guess of the precommit. The follow-up entry for a precommit is delayed, because it is not urgent
     * and would compete with the response for disk and CPU time.
     */
    private CompletableFuture<SignatureResult> signGuessed(
            SigningRequest request, ReadyGuess ready, Duration remaining) {
        Reservation guessed = ready.reservation();
        CompletableFuture<SignatureResult> result = resultOf(request, new Decision.Reserve(guessed), remaining);
        Runnable settle = () -> guesses.settle(request.key(), guessed, request.reservation());
        try {
            if (guessed.at().step() == Step.PRECOMMIT) {
                Future<?> unused = later.schedule(settle, SETTLE_PRECOMMIT_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                later.execute(settle);
            }
        } catch (RejectedExecutionException _) {
            LOG.debug("signed a guessed vote while the member was shutting down");
        }
        return result.thenCombine(ready.recorded(), (signed, _) -> signed)
                .exceptionally(failure -> new Unanswered(ReasonCode.DISK_FAILED.because(PlainCause.of(failure))));
    }

    /**
     * Signs raw bytes (promise S8). Such a signature can never count as a vote, so there is nothing to reserve. But the
     * key must be allowed to sign: enrolled, neither sealed nor paused. A member that no longer leads could miss a seal
     * or a pause. So the leader first confirms that its ledger contains every previously committed entry.
     */
    private CompletableFuture<SignatureResult> signRawBytes(RawBytesRequest asked, Duration remaining) {
        long startNanos = nanoTime.getAsLong();
        String chain = asked.key().chainId();
        Network network = asked.network();
        Optional<Reason> refusal = network.equals(conditions.network(chain))
                ? RequestLimits.violation(asked.request())
                        .or(() -> network.violation(asked.request()))
                        .map(ReasonCode.INVALID_REQUEST::because)
                        .or(() -> release.whyUnsignable(asked))
                : Optional.of(ReasonCode.RAW_BYTES_OFF.because(chain, asSubject(), network.setting()));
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
                return barred(asked).map(Release::refused).orElseGet(() -> release.resultOf(asked, left));
            });
        }
        return result.thenApply(answer -> {
            switch (answer) {
                case SignatureResult.Signed _ -> reportRawBytes(asked, Optional.empty());
                case Refused refused -> reportRawBytes(asked, Optional.of(refused.reason()));
                case Unanswered _ -> {}
            }
            return answer;
        });
    }

    private void reportRawBytes(RawBytesRequest asked, Optional<Reason> refusal) {
        report(() -> unlogged.decidedRawBytes(asked.key(), asked.validator(), asked.request(), refusal));
    }

    /** Returns the reason why the key may not sign raw bytes now, if any. */
    private Optional<Reason> barred(RawBytesRequest asked) {
        KeyId key = asked.key();
        Optional<KeyState> state = member.ledger().key(key);
        if (state.isEmpty()) {
            return Optional.of(ReasonCode.NOT_ENROLLED.because(key.chainId()));
        }
        if (state.get().sealed()) {
            return Optional.of(ReasonCode.SEALED.because(key.chainId()));
        }
        if (state.get().pausedForRawBytes()) {
            return Optional.of(ReasonCode.PAUSED.because(key.chainId()));
        }
        long height = state.get().mark().height();
        return asked.network().isPremature(asked.request(), height)
                ? Optional.of(
                        ReasonCode.RAW_BYTES_TOO_EARLY.because(asked.request().uniqueId(), height))
                : Optional.empty();
    }

    private static void report(Runnable decision) {
        try {
            decision.run();
        } catch (RuntimeException defect) {
            LOG.error("recording a signing decision failed; the response is not affected", defect);
        }
    }

    private static CompletableFuture<SignatureResult> noUsableKey(LeaderRequest request) {
        return unanswered(ReasonCode.KEY_UNUSABLE.because(request.key().chainId()));
    }

    private static CompletableFuture<SignatureResult> notCommitted(String why) {
        return unanswered(ReasonCode.NOT_COMMITTED.because(why));
    }
}
