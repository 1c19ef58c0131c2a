package io.raftkms.signer.signing.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.keys.ConsensusKey.BadSignatureException;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// The wrapper through which members use a consensus key. A signature is released only after it has been verified
/// against the public key (promise S6). An invalid signature is worse than no signature, because it can reveal the
/// private key.
///
/// This class also tracks whether the key can sign and how long that condition has lasted, based on self-tests and on
/// every signature. Other classes decide how to react: they move leadership after one second of failure or after one
/// invalid signature, or keep the member out of elections. Thread-safe.
///
/// The self-test of a threshold key costs processor time on several members. Its regular [#check] therefore signs
/// nothing.
///
/// The condition of a threshold key:
///
/// | event                                         | condition                                                     |
/// |-----------------------------------------------|---------------------------------------------------------------|
/// | too few partners with matching shares respond | unusable until a check or a signature succeeds                |
/// | a request is refused or times out             | unchanged, but it [needs a self-test][#needsSignature]: the   |
/// |                                               |   request may only be large, and members refuse some bytes by |
/// |                                               |   rule, such as an extension over the limit                   |
/// | a self-test is refused, or the key needs a    | unusable until a signature succeeds                           |
/// |   self-test and it times out                  |                                                               |
/// | a routine self-test times out                 | unchanged: the members may only be busy                       |
public final class VerifiedKey implements AutoCloseable {
    /**
     * The text that the self-test signs. Read as a length prefix, its first byte announces more bytes than follow. So
     * it does not decode as a canonical vote, proposal or extension, and nobody can use a signature over it.
     */
    public static final ByteString SELF_TEST =
            ByteString.copyFromUtf8("raftkms self-test: this key can sign, and this text means nothing");

    /**
     * Missing a deadline shorter than this does not make a key unusable, because most of the time was spent before the
     * key was called. Neither does a timeout that is itself this late, because then the member was not running.
     */
    static final Duration FAIR_DEADLINE = Duration.ofMillis(500);

    /** The prevote and the precommit of one round. */
    private static final int MOST_AHEAD = 2;

    private static final int PATIENCE = 30;
    /** Limits retries to 5,760 calls a day. Two calls per second would add up to about 170,000. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    /** Long enough for another member to take over. */
    private static final Duration DISTRUST = Duration.ofSeconds(10);

    /** How long an unusable threshold key rests after a failed request. Held requests are repeated every 20 ms. */
    static final Duration REST = Duration.ofMillis(250);

    /**
     * A snapshot of the key's health.
     *
     * @param condition according to the latest outcome
     * @param lasting how long this condition has lasted
     * @param cause why the key is unusable, else empty
     * @param badSignatures number of signatures since the start that did not verify; later good signatures do not reset
     *     it
     */
    public record Report(KeyCondition condition, Duration lasting, String cause, long badSignatures) {}

    /**
     * An uninterrupted series of failures.
     *
     * @param known the time since the first failure was noticed
     * @param late whether the first failure came after a wait, rather than as a prompt error. A threshold key whose
     *     partners do not answer at all is not late
     */
    public record Outage(Duration known, boolean late) {}

    private final ConsensusKey key;
    private final ConsensusPublicKey enrolled;
    private final SignatureVerifier verifier;
    private final LongSupplier nanoTime;
    /** Verified signatures that have not been requested yet, indexed by sign bytes, oldest first. */
    private final Map<ByteString, ByteString> ahead = new LinkedHashMap<>();

    private volatile PhaseTimes times = PhaseTimes.NONE;
    private volatile Optional<String> refusal = Optional.empty();
    private KeyCondition condition = KeyCondition.UNTESTED;
    private long sinceNanos;
    private long lastNanos;
    /** When the condition was noticed. For a failure, {@link #sinceNanos} is the start of the call. */
    private long noticedNanos;

    private String cause = "";
    private long badSignatures;
    private boolean closed;
    private boolean checking;
    /** The key is unusable only because a test took too long. */
    private boolean onlyTestWasLate;
    /** The last check of this threshold key found enough partners. */
    private boolean hasPartners;
    /** The last signature of this threshold key failed. */
    private boolean needsSignature;
    /** That failure has made the key unusable, so finding enough partners does not make it usable again. */
    private boolean failedToSign;

    private long restUntilNanos;

    /**
     * @param key the key that signs; closing this object also closes it
     * @param enrolled the public key that nodes and other validators know; if the private key does not match it, every
     *     signature fails
     */
    public VerifiedKey(ConsensusKey key, ConsensusPublicKey enrolled) {
        this(key, enrolled, System::nanoTime);
    }

    /** @param nanoTime a monotonic clock, such as {@link System#nanoTime} */
    public VerifiedKey(ConsensusKey key, ConsensusPublicKey enrolled, LongSupplier nanoTime) {
        this.key = key;
        this.enrolled = enrolled;
        this.verifier = SignatureVerifier.of(enrolled);
        this.nanoTime = nanoTime;
        this.sinceNanos = nanoTime.getAsLong();
        this.lastNanos = sinceNanos;
        this.restUntilNanos = sinceNanos;
    }

    /** From now on, reports how long signing and verifying take. */
    public void measuredBy(PhaseTimes listener) {
        times = listener;
    }

    /** If this is a threshold key, it signs together with these members from now on. */
    public void cosignWith(Cosigning otherMembers) {
        if (key instanceof ThresholdKey shared) {
            shared.cosignWith(otherMembers);
        }
    }

    public ConsensusPublicKey publicKey() {
        return enrolled;
    }

    public KeyTraits traits() {
        return key.traits();
    }

    /** See {@link ConsensusKey#expiry}. */
    public Optional<String> expiry() {
        return key.expiry();
    }

    /** Whether this is a threshold key. */
    public boolean isShared() {
        return key instanceof ThresholdKey;
    }

    /** This member's share, if the key is a threshold key. */
    public Optional<ShareKeyFile> share() {
        return key instanceof ThresholdKey shared ? Optional.of(shared.file()) : Optional.empty();
    }

    /** Marks the key as unusable for the given reason. An empty reason allows the key to sign again. */
    public void refuse(Optional<String> why) {
        refusal = why;
        why.ifPresent(reason -> note(new KeyUnusableException(reason), nanoTime.getAsLong(), false));
    }

    /**
     * Computes and verifies a signature now, and keeps it for a later {@link #sign} of the same bytes. Does nothing
     * unless the whole key is in this process, because only then does the signature stay in memory that already holds
     * the key. Otherwise a device or another member would see the signature, and a Ledger device would refuse every
     * other vote at that position.
     */
    public void signAhead(ByteString bytes) {
        if (traits().equals(KeyTraits.IN_MEMORY)) {
            CompletableFuture<Void> unused =
                    sign(bytes, traits().deadline()).thenAccept(signature -> keepAhead(bytes, signature));
        }
    }

    /**
     * If this is a threshold key, asks the other members for their signature shares of a vote, proposal or extension.
     * These shares do not form a signature yet, because this member adds its own share only in {@link #sign}.
     */
    public void askAhead(ByteString bytes) {
        if (key instanceof ThresholdKey shared) {
            shared.askAhead(bytes);
        }
    }

    /** Whether the key can sign a guessed vote. A whole key always can. */
    public boolean allowsGuesses() {
        return !(key instanceof ThresholdKey shared) || shared.allowsGuesses();
    }

    private synchronized void keepAhead(ByteString bytes, ByteString signature) {
        if (!closed) {
            ahead.put(bytes, signature);
        }
        if (ahead.size() > MOST_AHEAD) {
            ahead.remove(ahead.keySet().iterator().next());
        }
    }

    /**
     * Removes and returns a precomputed signature. Also discards older signatures, because the node has moved past
     * them.
     */
    private synchronized Optional<ByteString> takeAhead(ByteString bytes) {
        List<ByteString> signed = List.copyOf(ahead.keySet());
        int found = signed.indexOf(bytes);
        if (found < 0) {
            return Optional.empty();
        }
        signed.subList(0, found).forEach(ahead::remove);
        return Optional.of(ahead.remove(bytes));
    }

    /**
     * Like {@link ConsensusKey#sign}. The signature is verified on the key's thread, and the outcome is recorded before
     * the caller gets it.
     */
    public CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline) {
        Optional<ByteString> ready = refusal.isEmpty() ? takeAhead(bytes) : Optional.empty();
        if (ready.isPresent()) {
            return CompletableFuture.completedFuture(ready.get());
        }
        long asked = nanoTime.getAsLong();
        Verification verifies = new Verification(bytes);
        CompletableFuture<ByteString> released = new CompletableFuture<>();
        CompletableFuture<ByteString> signing = refusal.map(
                        why -> CompletableFuture.<ByteString>failedFuture(new KeyUnusableException(why)))
                .orElseGet(() -> key.sign(bytes, deadline, verifies));
        CompletableFuture<ByteString> unused = signing.whenComplete((signature, failure) -> {
            Throwable fault = failure == null ? fault(verifies, signature, asked) : failure;
            boolean unfair = fault instanceof TimeoutException && !hadFairChance(asked, deadline);
            // Some devices reveal their message size limit only when a message exceeds it.
            boolean tooLong = fault != null
                    && !(fault instanceof BadSignatureException)
                    && bytes.size() > traits().largestMessage();
            boolean test = bytes.equals(SELF_TEST);
            if (key instanceof ThresholdKey && !unfair) {
                noteJoint(fault, asked, deadline, test);
            } else if (!unfair && !tooLong) {
                note(fault, asked, test);
            }
            if (fault == null) {
                released.complete(signature);
            } else {
                released.completeExceptionally(fault);
            }
        });
        return released;
    }

    /** Whether a timeout says anything about the key; see {@link #FAIR_DEADLINE}. */
    private boolean hadFairChance(long asked, Duration deadline) {
        long limit = Math.min(deadline.toNanos(), traits().deadline().toNanos());
        long overdue = nanoTime.getAsLong() - asked - limit;
        return deadline.compareTo(FAIR_DEADLINE) >= 0 && overdue < FAIR_DEADLINE.toNanos();
    }

    /** Verifies signatures of one message, and remembers the signature that passed. */
    private final class Verification implements Predicate<ByteString> {
        private final ByteString bytes;
        private volatile ByteString passed;

        Verification(ByteString bytes) {
            this.bytes = bytes;
        }

        @Override
        public boolean test(ByteString signature) {
            boolean valid = signature.equals(passed) || verifier.verifies(bytes, signature);
            if (valid) {
                passed = signature;
            }
            return valid;
        }
    }

    /** Returns the reason why a signature must not be released, or null if it is valid. */
    private Throwable fault(Verification verifies, ByteString signature, long asked) {
        long signed = nanoTime.getAsLong();
        try {
            times.took(SigningPhase.SIGN, signed - asked);
            if (!verifies.test(signature)) {
                return new BadSignatureException(enrolled);
            }
            times.took(SigningPhase.VERIFY, nanoTime.getAsLong() - signed);
            return null;
        } catch (RuntimeException e) {
            // An unverified signature is never released, but the waiting caller must learn of the failure.
            return new KeyUnusableException("a signature could not be verified", e);
        }
    }

    /** Signs {@link #SELF_TEST} as a request would, so a share needs its partners. The signature is discarded. */
    public CompletableFuture<Void> signTestMessage(Duration deadline) {
        return sign(SELF_TEST, deadline).thenAccept(_ -> {});
    }

    /**
     * Signs {@link #SELF_TEST}. If the key cannot sign arbitrary bytes, only checks that its device is reachable. The
     * future never fails; failures are described in the report.
     */
    public CompletableFuture<Report> selfTest(Duration deadline) {
        if (!traits().signsText()) {
            long begun = nanoTime.getAsLong();
            return key.checkReachable(deadline).handle((_, failure) -> {
                if (failure == null) {
                    trust();
                } else {
                    note(failure, begun, true);
                }
                return report();
            });
        }
        return sign(SELF_TEST, deadline).handle((_, _) -> report());
    }

    /**
     * The regular test. A threshold key checks its partners, and any other key runs its {@link #selfTest}. The future
     * never fails.
     */
    public CompletableFuture<Report> check(Duration deadline) {
        long begun = nanoTime.getAsLong();
        setChecking(true);
        CompletableFuture<?> checked = key instanceof ThresholdKey
                ? key.checkReachable(deadline).whenComplete((_, failure) -> notePartners(failure, begun))
                : selfTest(deadline);
        return checked.handle((_, _) -> {
            setChecking(false);
            return report();
        });
    }

    private synchronized void setChecking(boolean now) {
        checking = now;
    }

    private synchronized void notePartners(Throwable failure, long begun) {
        hasPartners = failure == null;
        if (hasPartners && failedToSign) {
            lastNanos = nanoTime.getAsLong();
        } else {
            note(hasPartners ? null : PlainCause.unwrapped(failure), begun, true);
        }
    }

    /** Records the outcome of a threshold key's signature, by the table in the class comment. */
    private synchronized void noteJoint(Throwable failure, long begun, Duration deadline, boolean test) {
        long now = nanoTime.getAsLong();
        // The calls to the partners end at the deadline too, which looks like a refusal.
        boolean late = failure instanceof TimeoutException
                || (failure instanceof KeyUnusableException && now - begun >= deadline.toNanos());
        if (test && late && !needsSignature) {
            return;
        }
        needsSignature = failure != null;
        hasPartners |= failure == null;
        if (failure != null && !test) {
            restUntilNanos = now + REST.toNanos();
        }
        if (test || !(late || failure instanceof KeyUnusableException)) {
            failedToSign = failure != null;
            note(failure, begun, test);
        }
    }

    /** Whether this is a threshold key whose last check found enough partners. */
    public synchronized boolean hasPartners() {
        return hasPartners;
    }

    /** Whether this is a threshold key whose last signature failed, so that only a signature shows whether it works. */
    public synchronized boolean needsSignature() {
        return needsSignature;
    }

    /**
     * Whether a node's request should be passed to this key. A request is never turned away because a test took too long.
     * An unusable threshold key even tries every request, after a short rest, because its partners may be back.
     */
    public synchronized boolean takesRequests() {
        if (condition != KeyCondition.UNUSABLE) {
            return true;
        }
        return key instanceof ThresholdKey shared
                ? nanoTime.getAsLong() - restUntilNanos >= 0
                        && !shared.file().shares().isEmpty()
                : onlyTestWasLate;
    }

    /**
     * Assumes that a key without a self-test is usable while its device is reachable, because only a real vote can test
     * such a key. After a failure, the key is trusted again once {@link #DISTRUST} has passed.
     */
    private synchronized void trust() {
        long now = nanoTime.getAsLong();
        lastNanos = now;
        boolean failedLately = condition == KeyCondition.UNUSABLE && now - sinceNanos < DISTRUST.toNanos();
        if (condition != KeyCondition.USABLE && !failedLately) {
            condition = KeyCondition.USABLE;
            sinceNanos = now;
            cause = "";
        }
    }

    /** The current state of the key. */
    public synchronized Report report() {
        return new Report(condition, Duration.ofNanos(nanoTime.getAsLong() - sinceNanos), cause, badSignatures);
    }

    /** Empty unless the key is unusable. */
    public synchronized Optional<Outage> outage() {
        return condition == KeyCondition.UNUSABLE
                ? Optional.of(new Outage(
                        Duration.ofNanos(nanoTime.getAsLong() - noticedNanos),
                        (hasPartners || !isShared()) && noticedNanos - sinceNanos >= FAIR_DEADLINE.toNanos()))
                : Optional.empty();
    }

    /**
     * Returns the reason why the key should not be used, with advice, or empty if the key works.
     *
     * @param patience how long to wait for a failing key to recover by itself
     */
    public Optional<String> trouble(Duration patience) {
        Report now = report();
        if (now.badSignatures() > 0) {
            return Optional.of("the key produced an invalid signature, which was not released. The key is in "
                    + traits().place() + ". Check that the correct key is still there, then run "
                    + Remedy.named("reload") + " on this member");
        }
        return now.condition() == KeyCondition.UNUSABLE && now.lasting().compareTo(patience) >= 0
                ? Optional.of(now.cause())
                : Optional.empty();
    }

    /**
     * Returns whether a {@link #check} is due, because the key is failing or has been idle for a long time. A failing key is
     * tested with back-off, because calls cost money and fill device logs. However, the validator may miss votes until
     * the next test. The back-off is therefore limited to 1/{@value #PATIENCE} of the outage so far, and to at most
     * {@link #LONGEST_PAUSE}. No check is due while another is running.
     */
    public synchronized boolean isTestDue() {
        if (checking) {
            return false;
        }
        long now = nanoTime.getAsLong();
        long idle = now - lastNanos;
        long most = traits().testEvery().toNanos();
        return switch (condition) {
            case UNTESTED -> true;
            case USABLE -> most > 0 && idle >= most;
            case UNUSABLE -> idle >= Math.min(Math.min(most, LONGEST_PAUSE.toNanos()), (now - sinceNanos) / PATIENCE);
        };
    }

    /** @param begun when the signature was requested; a key that misses a deadline has been unusable since then */
    private synchronized void note(Throwable failure, long begun, boolean test) {
        onlyTestWasLate =
                test && failure instanceof TimeoutException && (onlyTestWasLate || condition != KeyCondition.UNUSABLE);
        KeyCondition now = failure == null ? KeyCondition.USABLE : KeyCondition.UNUSABLE;
        lastNanos = nanoTime.getAsLong();
        if (now != condition) {
            condition = now;
            sinceNanos = failure == null ? lastNanos : begun;
            noticedNanos = lastNanos;
        }
        cause = failure == null ? "" : text(failure);
        if (failure instanceof BadSignatureException) {
            badSignatures++;
        }
    }

    private static String text(Throwable failure) {
        return failure.getMessage() == null ? "signing timed out" : failure.getMessage();
    }

    @Override
    public void close() {
        key.close();
        synchronized (this) {
            closed = true;
            ahead.clear();
        }
    }

    @Override
    public String toString() {
        return "VerifiedKey[" + key + "]";
    }
}
