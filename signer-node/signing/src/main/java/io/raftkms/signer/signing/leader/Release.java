package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.RawBytesGuard;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.LeaderRequest.RawBytesRequest;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Turns a committed decision into a signature or a refusal. It signs the bytes of the decision, never those of the
 * request. Only vote extensions come from the request, and they are signed separately. A repeated precommit may carry a
 * different extension, and signing it is not a double signature. Every signature comes from a key that verifies its
 * signatures.
 *
 * <p>A decision alone is not enough. Nothing is signed unless all of these conditions hold:
 *
 * <ul>
 *   <li>This member has the key, and the ledger is not outdated for it ({@link #keyThatMaySign}).
 *   <li>The caller will keep waiting for at least {@link #SHORTEST}.
 *   <li>The reserved bytes are a vote or proposal at the requested position.
 *   <li>An extension belongs to a precommit for a block.
 *   <li>Raw bytes and a second extension cannot be read as a vote, a proposal or an extension.
 * </ul>
 */
public final class Release {
    /**
     * With less time than this, a missed deadline would say nothing about the key, but would still count against
     * it.
     */
    static final Duration SHORTEST = Duration.ofMillis(50);

    private final Function<KeyId, Optional<VerifiedKey>> keys;
    private final SignedHeightsRecord signedHeights;
    private final Consumer<RefusalReason> refusals;

    /**
     * @param keys finds a key of this member's configuration
     * @param refusals receives the reason of each refusal; must return immediately
     */
    public Release(
            Function<KeyId, Optional<VerifiedKey>> keys,
            SignedHeightsRecord signedHeights,
            Consumer<RefusalReason> refusals) {
        this.keys = keys;
        this.signedHeights = signedHeights;
        this.refusals = refusals;
    }

    /**
     * This is the only method through which this class obtains a key for signing. A ledger that is behind the record of
     * signed heights would allow positions at which the key has already signed. The key is therefore treated as absent
     * until the ledger has caught up.
     */
    private Optional<VerifiedKey> keyThatMaySign(KeyId key) {
        return signedHeights.isAheadOfLedger(key) ? Optional.empty() : keys.apply(key);
    }

    boolean hasKey(KeyId key) {
        return keyThatMaySign(key).filter(VerifiedKey::takesRequests).isPresent();
    }

    /** See {@link VerifiedKey#signAhead}. The signature is released only through {@link #resultOf}, like any other. */
    void signAhead(KeyId key, ByteString reserved) {
        keyThatMaySign(key).ifPresent(found -> found.signAhead(reserved));
    }

    /**
     * Lets a threshold key request signature shares while the log entry is being replicated, unless the rule will
     * refuse the request. No signature is created; see {@link VerifiedKey#askAhead}.
     */
    void askAhead(SigningRequest request, LedgerState ledger) {
        thresholdKey(request.key())
                .ifPresent(key -> likelyReservation(request, ledger).ifPresent(likely -> {
                    key.askAhead(likely.signBytes());
                    request.extensionBytes().ifPresent(key::askAhead);
                }));
    }

    private static Optional<Reservation> likelyReservation(SigningRequest request, LedgerState ledger) {
        Optional<KeyState> state = ledger.key(request.key());
        Reservation asked = request.reservation();
        if (DoubleSignRule.decide(ledger.version(), state, asked) instanceof Decision.Reserve reserve) {
            return Optional.of(reserve.reservation());
        }
        // A wrong guess will have been returned by the preceding log entry.
        return state.filter(one -> !one.guesses().isEmpty() && asked.at().compareTo(one.mark()) > 0)
                .map(_ -> asked);
    }

    /**
     * Requests signature shares in advance for a guess. Nodes ask for the signature of an empty extension even on
     * chains without extensions.
     */
    void askAhead(KeyId id, CanonicalVote guessed) {
        thresholdKey(id).ifPresent(key -> {
            key.askAhead(guessed.signBytes());
            if (isPrecommitForBlock(guessed)) {
                key.askAhead(SignBytes.extension(
                        id.chainId(), guessed.height(), Math.toIntExact(guessed.round()), ByteString.EMPTY));
            }
        });
    }

    private Optional<VerifiedKey> thresholdKey(KeyId id) {
        return keyThatMaySign(id).filter(key -> key.share().isPresent());
    }

    boolean allowsGuesses(KeyId key) {
        return keys.apply(key).filter(VerifiedKey::allowsGuesses).isPresent();
    }

    /**
     * Returns the reason why the key cannot sign the request's vote extension or raw bytes. Returns empty if the key
     * can sign them or does not need to.
     */
    Optional<Reason> whyUnsignable(LeaderRequest request) {
        return switch (request) {
            case RawBytesRequest raw -> {
                String what = "the request " + raw.request().uniqueId();
                yield whyUnsignable(
                        raw.key(), "raw bytes", what, raw.signBytes().size());
            }
            case SigningRequest signing ->
                signing.extensionBytes()
                        .filter(_ -> !signing.extensionIsEmpty())
                        .flatMap(extension -> whyUnsignable(
                                signing.key(), "vote extensions", "the vote extension", extension.size()));
        };
    }

    private Optional<Reason> whyUnsignable(KeyId key, String kind, String what, int size) {
        return keyThatMaySign(key)
                .map(VerifiedKey::traits)
                .flatMap(traits -> {
                    if (!traits.signsText()) {
                        return Optional.of("the key is in " + traits.place() + ", which cannot sign " + kind);
                    }
                    return size <= traits.largestMessage()
                            ? Optional.empty()
                            : Optional.of(what + " has " + size + " bytes to sign, and the key is in " + traits.place()
                                    + ", which signs at most " + traits.largestMessage());
                })
                .map(ReasonCode.KEY_CANNOT_SIGN::because);
    }

    /**
     * Answers a request according to a decision that this member has applied.
     *
     * @param remaining time until the caller stops waiting for the answer
     */
    CompletableFuture<SignatureResult> resultOf(SigningRequest request, Decision decision, Duration remaining) {
        return switch (decision) {
            case Decision.Refuse refuse -> {
                refusals.accept(refuse.reason());
                yield refused(
                        Reason.of(request.key().chainId(), request.reservation().at(), refuse));
            }
            case Decision.Reserve(Reservation reservation) -> signReserved(request, reservation.signBytes(), remaining);
            case Decision.Reuse reuse -> signReserved(request, reuse.signBytes(), remaining);
        };
    }

    private CompletableFuture<SignatureResult> signReserved(
            SigningRequest request, ByteString reserved, Duration remaining) {
        return ifPossible(request.key(), remaining, key -> sign(key, reserved, request, remaining));
    }

    /**
     * Signs raw bytes, for a key that may sign. Checks once more that nobody can read the signed bytes
     * as a vote, a proposal or an extension.
     *
     * @param remaining time until the caller stops waiting for the answer
     */
    CompletableFuture<SignatureResult> resultOf(RawBytesRequest request, Duration remaining) {
        ByteString bytes = request.signBytes();
        if (RawBytesGuard.mayBeSignBytes(bytes)) {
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
        // With so little time left, the caller is about to stop waiting. Calling the key now would fail and count
        // against its health.
        if (remaining.compareTo(SHORTEST) < 0) {
            return unanswered(ReasonCode.TOO_LATE.because());
        }
        Optional<VerifiedKey> key = keyThatMaySign(id);
        if (key.isEmpty()) {
            return unanswered(ReasonCode.KEY_UNUSABLE.because(id.chainId()));
        }
        return signing.apply(key.get())
                .exceptionally(failure -> new Unanswered(ReasonCode.KEY_FAILED.because(PlainCause.of(failure))));
    }

    private static CompletableFuture<SignatureResult> sign(
            VerifiedKey key, ByteString reserved, SigningRequest request, Duration remaining) {
        Optional<ByteString> second = request.secondExtension();
        if (second.isEmpty()) {
            return signWithExtension(key, reserved, request, remaining);
        }
        if (CanonicalMessage.parse(reserved)
                        .filter(Release::isPrecommitForBlock)
                        .isEmpty()
                || RawBytesGuard.mayBeSignBytes(second.get())) {
            return defect("a second vote extension is only allowed on a precommit for a block, and must not look like"
                    + " sign bytes");
        }
        return signWithExtension(key, reserved, request, remaining)
                .thenCompose(result -> result instanceof Signed signed
                        ? key.sign(second.get(), remaining).<SignatureResult>thenApply(signed::withSecondExtension)
                        : CompletableFuture.completedFuture(result));
    }

    private static CompletableFuture<SignatureResult> signWithExtension(
            VerifiedKey key, ByteString reserved, SigningRequest request, Duration remaining) {
        Optional<CanonicalMessage> message = CanonicalMessage.parse(reserved);
        if (message.isEmpty()
                || !message.get().at().equals(Optional.of(request.reservation().at()))) {
            return defect("the decision is for a different position");
        }
        Instant timestamp = switch (message.get()) {
            case CanonicalVote vote -> vote.timestamp();
            case CanonicalProposal proposal -> proposal.timestamp();
            case CanonicalMessage.CanonicalExtension _ ->
                throw new IllegalStateException("a vote extension has no position");
        };
        Optional<ByteString> extension =
                request.extensionIsEmpty() && !key.traits().signsText() ? Optional.empty() : request.extensionBytes();
        if (extension.isPresent() && !isPrecommitForBlock(message.get())) {
            return defect("a vote extension is only allowed on a precommit for a block");
        }
        CompletableFuture<ByteString> signature = key.sign(reserved, remaining);
        if (extension.isEmpty()) {
            return signature.thenApply(bytes -> new Signed(bytes, timestamp, Optional.empty()));
        }
        // Each threshold signature can take a round trip, so the two are requested in parallel.
        CompletableFuture<ByteString> extended = key.share().isPresent()
                ? key.sign(extension.get(), remaining)
                : signature.thenCompose(_ -> key.sign(extension.get(), remaining));
        return signature.thenCombine(
                extended, (bytes, extensionBytes) -> new Signed(bytes, timestamp, Optional.of(extensionBytes)));
    }

    private static boolean isPrecommitForBlock(CanonicalMessage message) {
        return message instanceof CanonicalVote vote
                && vote.messageType() == Step.PRECOMMIT.messageType()
                && !vote.blockId().isNil();
    }

    static CompletableFuture<SignatureResult> refused(Reason reason) {
        return CompletableFuture.completedFuture(new Refused(reason));
    }

    static CompletableFuture<SignatureResult> defect(String what) {
        return unanswered(ReasonCode.DEFECT.because(what));
    }

    static CompletableFuture<SignatureResult> unanswered(Reason reason) {
        return CompletableFuture.completedFuture(new Unanswered(reason));
    }
}
