package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.FrostCommitment;
import io.raftkms.protocol.threshold.FrostNonces;
import io.raftkms.protocol.threshold.FrostSession;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.threshold.CommitmentStock.Pair;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.ShareGiving.Drawn;
import io.raftkms.signer.signing.threshold.ShareRule.Early;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Context;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Sign;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One signature of a threshold key, including all attempts. {@link JointSigning} describes the steps. */
final class JointSignature {
    private static final Logger LOG = LoggerFactory.getLogger(JointSignature.class);

    /** A signature that was started in advance is discarded after this time. No request or guess lasts longer. */
    private static final Duration AHEAD_LIFE = Duration.ofSeconds(4);
    /**
     * The approximate time that a signature takes to reach the node. Generating nonces earlier would compete with it
     * for CPU time.
     */
    private static final Duration REFILL_DELAY = Duration.ofMillis(2);
    /** A partner gets a second attempt, because it may only have lost its nonces. */
    private static final int TRIES_OF_A_PARTNER = 2;
    /** After this time plus two round trips, other partners are asked too. */
    private static final Duration PATIENCE = Duration.ofMillis(25);

    final CompletableFuture<ByteString> result = new CompletableFuture<>();

    private final JointSigning ofKey;
    private final Partners partners;
    private final ProvenHolders holders;
    private final CommitmentStock stock;
    private final ShareRule rule;
    private final Context context;
    private final ConsensusPublicKey key;
    private final ShareKeyFile own;
    private final ByteString bytes;
    private final Subject subject;
    /**
     * Completes with the caller's verification function when the key is asked to sign. This member does not compute its
     * signature share before then.
     */
    private final CompletableFuture<Predicate<ByteString>> asked = new CompletableFuture<>();

    private final Set<MemberId> busy = new HashSet<>();
    private final Map<MemberId, Integer> failures = new HashMap<>();
    private final Set<String> reasons = new LinkedHashSet<>();
    /** The lock that is held while this member adds its signature share. */
    private final Object completing = new Object();

    private volatile long endNanos;
    private boolean triedEarly;
    private boolean wantsTry = true;
    private boolean askedAll;
    /** The number of attempts and queries in progress. */
    private int open;

    JointSignature(
            JointSigning ofKey,
            Partners partners,
            ProvenHolders holders,
            CommitmentStock stock,
            ShareRule rule,
            Context context,
            ShareKeyFile own,
            ByteString bytes) {
        this.ofKey = ofKey;
        this.partners = partners;
        this.holders = holders;
        this.stock = stock;
        this.rule = rule;
        this.context = context;
        this.key = own.publicKey();
        this.endNanos = context.nanoTime().getAsLong() + AHEAD_LIFE.toNanos();
        this.own = own;
        this.bytes = bytes;
        this.subject = ShareRule.subjectOf(bytes);
    }

    private Duration left() {
        return Duration.ofNanos(endNanos - context.nanoTime().getAsLong());
    }

    boolean isOver() {
        return result.isDone() || left().isNegative();
    }

    void beginAhead() {
        run(this::goOn);
    }

    /** The caller may be the thread that applies the log, which must not wait for any of this. */
    CompletableFuture<ByteString> finish(Duration deadline, Predicate<ByteString> verifies) {
        endNanos = context.nanoTime().getAsLong() + deadline.toNanos();
        CompletableFuture<?> unused = result.orTimeout(left().toNanos(), TimeUnit.NANOSECONDS);
        run(() -> {
            if (own.shares().isEmpty()) {
                throw new ShareRefusal(ShareStatus.noShare(context.member().self(), own));
            }
            asked.complete(verifies);
            goOn();
        });
        return result;
    }

    private void run(Runnable step) {
        try {
            context.signing().execute(() -> runHere(step));
        } catch (RejectedExecutionException _) {
            result.completeExceptionally(new KeyUnusableException("the key is closed"));
        }
    }

    private void runHere(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            result.completeExceptionally(new KeyUnusableException(ShareRefusal.reason(e), e));
        }
    }

    /**
     * Starts an attempt if one is needed and enough partners are available. Fails the signature if enough partners will
     * never be available.
     */
    private void goOn() {
        Runnable next;
        synchronized (this) {
            next = result.isDone() || !wantsTry ? () -> {} : choose(partners.circles(own.shares()));
        }
        next.run();
    }

    private Runnable choose(List<Circle> circles) {
        long applied = context.applied().get();
        boolean early = !asked.isDone() || rule.isGuessed(key, subject);
        for (Circle circle : circles) {
            if (early && (triedEarly || !ofKey.partnersAnswerEarly(circle))) {
                continue;
            }
            int needed = circle.own().threshold() - 1;
            Stream<MemberId> able =
                    ranked(circle.others().keySet(), applied).filter(other -> !early || answersEarly(circle, other));
            List<MemberId> chosen = circle.distinct(able).stream().limit(needed).toList();
            if (chosen.size() == needed) {
                wantsTry = false;
                triedEarly = true;
                open++;
                busy.addAll(chosen);
                return () -> attempt(circle, chosen, early);
            }
        }
        if (early) {
            return asked.isDone() ? () -> goOnAfter(applied) : () -> {};
        }
        if (!askedAll) {
            askedAll = true;
            List<MemberId> others = partners.others();
            open += others.size() + 1;
            return () -> {
                others.forEach(other -> partners.ask(other).whenComplete((_, _) -> run(this::ended)));
                ended();
            };
        }
        if (open > 0) {
            return () -> {};
        }
        String why = ofKey.tooFewPartners(own, reasons);
        return () -> result.completeExceptionally(new KeyUnusableException(why));
    }

    private boolean answersEarly(Circle circle, MemberId other) {
        return circle.others().get(other).getProofsCount() > 0
                && partners.trouble(other).isEmpty();
    }

    /**
     * Waits for the next log entry. As soon as the node requests a guessed vote, an entry advances the mark to that
     * vote, and then every partner will sign it.
     */
    private void goOnAfter(long applied) {
        CompletableFuture<Void> unused = context.applied()
                .reached(applied + 1, left().minus(PATIENCE))
                .whenComplete((_, late) -> run(() -> {
                    // Fails just before the deadline, because a missed deadline would count against the key.
                    ShareRefusal.unless(
                            late == null,
                            "the other members do not provide signature shares for a guess that has not"
                                    + " become the mark");
                    goOn();
                }));
    }

    private Stream<MemberId> ranked(Set<MemberId> fitting, long appliedIndex) {
        record Ranked(MemberId id, boolean avoided, boolean lacksEntry, long roundTripNanos) {}
        return fitting.stream()
                .filter(id -> !busy.contains(id) && failures.getOrDefault(id, 0) < TRIES_OF_A_PARTNER)
                .map(id -> new Ranked(
                        id,
                        failures.containsKey(id) || !partners.trouble(id).isEmpty(),
                        !context.member().followerHas(id, appliedIndex),
                        partners.roundTripNanos(id)))
                .sorted(Comparator.comparing(Ranked::avoided)
                        .thenComparing(Ranked::lacksEntry)
                        .thenComparingLong(Ranked::roundTripNanos))
                .map(Ranked::id);
    }

    private void ended() {
        synchronized (this) {
            open--;
        }
        goOn();
    }

    private void attempt(Circle circle, List<MemberId> chosen, boolean early) {
        Try attempt = new Try(circle, chosen, early);
        chosen.forEach(other -> attempt.await(other, stock.take(other, circle.own()), attempt::committed));
        // Start the timer only when the key is asked to sign. The partners are not responsible for the commit latency,
        // and an unnecessary second attempt would further slow down a busy machine.
        CompletableFuture<Void> unused = asked.thenRun(() -> runHere(() -> limit(attempt, chosen)));
    }

    private void limit(Try attempt, List<MemberId> chosen) {
        long farthest =
                chosen.stream().mapToLong(partners::roundTripNanos).max().orElseThrow();
        Future<?> timer = context.signing()
                .schedule(() -> run(attempt::overdue), PATIENCE.toNanos() + 2 * farthest, TimeUnit.NANOSECONDS);
        CompletableFuture<?> unused = result.whenComplete((_, _) -> timer.cancel(false));
    }

    /** One FROST session. Its fields are guarded by the monitor of its {@link JointSignature}. */
    private final class Try {
        private final Circle circle;
        private final List<MemberId> chosen;
        private final boolean early;
        private final Map<MemberId, Pair> pairs = new HashMap<>();
        private final Map<MemberId, ByteString> shares = new HashMap<>();
        /** The partners whose commitment or signature share this attempt is waiting for. */
        private final Set<MemberId> awaited;
        /**
         * Computed in parallel with the partners' sessions. Completes once this member's rule has allowed the bytes.
         */
        private final CompletableFuture<FrostSession> session = new CompletableFuture<>();

        /** Set before the session is complete. */
        private FrostNonces nonces;

        private boolean over;

        Try(Circle circle, List<MemberId> chosen, boolean early) {
            this.early = early;
            this.circle = circle;
            this.chosen = chosen;
            this.awaited = new HashSet<>(chosen);
        }

        /**
         * Handles a reply on the thread that delivers it, because waking another thread would take as long as the work
         * itself.
         */
        <T> void await(MemberId other, CompletableFuture<T> answer, BiConsumer<MemberId, T> then) {
            CompletableFuture<?> unused = answer.whenComplete((value, failure) -> {
                if (failure == null) {
                    runHere(() -> then.accept(other, value));
                } else {
                    run(() -> failed(other, failure));
                }
            });
        }

        void committed(MemberId other, Pair pair) {
            if (pair.theirs().index() != circle.others().get(other).getIndex()) {
                failed(other, new ShareRefusal(other, "it now has a different key share"));
                return;
            }
            boolean complete;
            synchronized (JointSignature.this) {
                pairs.put(other, pair);
                complete = !over && pairs.size() == chosen.size();
                if (!complete) {
                    awaited.remove(other);
                    busy.remove(other);
                } else {
                    awaited.addAll(chosen);
                    busy.addAll(chosen);
                }
            }
            if (complete) {
                askForShares();
            } else {
                goOn();
            }
        }

        private void askForShares() {
            nonces = ownNonces();
            List<FrostCommitment> signers = new ArrayList<>(List.of(nonces.commitment()));
            pairs.values().forEach(pair -> signers.add(pair.theirs()));
            long appliedIndex = context.applied().get();
            Sign.Builder sign = Sign.newBuilder()
                    .setSubject(subject)
                    .setEarly(early)
                    .setExpected(subject.hasReserved() ? bytes : ByteString.EMPTY)
                    .setAppliedIndex(appliedIndex)
                    .setGeneration(circle.own().generation());
            signers.forEach(one -> sign.putCommitments(one.index(), one.bytes()));
            for (MemberId partner : chosen) {
                if (!early) {
                    sign.setCommitTerm(context.member()
                            .announceCommit(partner, appliedIndex)
                            .orElse(0));
                }
                await(partner, partners.call(partner, Call.newBuilder().setSign(sign), left()), this::answered);
            }
            FrostSession joint = new FrostSession(key, signers, bytes);
            boolean low = early && holders.isLow(circle);
            CompletableFuture<Void> unused = asked.thenRun(() -> runHere(() -> {
                admit(low);
                session.complete(joint);
            }));
        }

        /**
         * Checks the bytes, always against the applied ledger (promise S2). A guess by this member also counts as a
         * reservation there.
         */
        private void admit(boolean low) {
            try {
                if (ShareRule.isSelfTest(subject)) {
                    // A member that cannot write its record cannot sign votes, and must not be the leader.
                    rule.keepUp(key);
                }
                rule.admit(
                        key,
                        subject,
                        Optional.of(new Early(
                                context.member().self(), context.member().ledger(), low)));
            } catch (ShareRefusal refusal) {
                throw new ShareRefusal("this member refuses to provide its signature share: " + refusal.getMessage());
            }
        }

        /**
         * Returns the nonces whose commitment the first partner has already validated. Generates new nonces if those
         * are too old or belong to a different key share.
         */
        private FrostNonces ownNonces() {
            Drawn drawn = pairs.get(chosen.getFirst()).own();
            return drawn.isFresh(context.clock())
                            && drawn.nonces().commitment().index()
                                    == circle.own().index()
                    ? drawn.nonces()
                    : Drawn.now(circle.own(), context.random(), context.clock(), ByteString.EMPTY)
                            .nonces();
        }

        void answered(MemberId other, Reply reply) {
            boolean complete;
            synchronized (JointSignature.this) {
                awaited.remove(other);
                busy.remove(other);
                shares.put(other, reply.getValue());
                complete = shares.size() == chosen.size();
            }
            if (complete) {
                CompletableFuture<?> unused = session.thenAccept(this::complete).exceptionally(defect -> {
                    result.completeExceptionally(new KeyUnusableException(ShareRefusal.reason(defect), defect));
                    return null;
                });
            } else {
                goOn();
            }
        }

        private void complete(FrostSession joint) {
            synchronized (completing) {
                if (result.isDone()) {
                    return;
                }
                List<ByteString> all = new ArrayList<>(shares.values());
                all.add(joint.sign(nonces, circle.own()));
                Optional<ByteString> signature = aggregate(joint, all);
                Optional<MemberId> culprit = signature.filter(asked.join()).isPresent()
                        ? Optional.empty()
                        : chosen.stream()
                                .filter(other -> !isRight(joint, other))
                                .findFirst();
                if (culprit.isPresent()) {
                    LOG.warn(
                            "member {} sent an invalid signature share",
                            culprit.get().name());
                    failed(culprit.get(), new ShareRefusal(culprit.get(), "it sent an invalid signature share"));
                    return;
                }
                // If the signature is invalid and no partner is at fault, the caller's own verification raises the
                // alarm.
                result.complete(signature.orElseThrow());
            }
            Future<?> unused =
                    context.signing().schedule(() -> ofKey.prepare(own), REFILL_DELAY.toNanos(), TimeUnit.NANOSECONDS);
        }

        private Optional<ByteString> aggregate(FrostSession joint, List<ByteString> all) {
            try {
                return Optional.of(joint.aggregate(all));
            } catch (IllegalArgumentException _) {
                return Optional.empty();
            }
        }

        private boolean isRight(FrostSession joint, MemberId other) {
            return joint.verifies(pairs.get(other).theirs().index(), shares.get(other), circle.publicShare(other));
        }

        private void failed(MemberId other, Throwable failure) {
            String reason = ShareRefusal.reason(failure);
            partners.avoid(other, ShareRefusal.unnamedReason(failure));
            synchronized (JointSignature.this) {
                busy.removeAll(awaited);
                awaited.clear();
                // Count only the first failure of an attempt, because the next attempt may have used another lost
                // commitment.
                failures.merge(other, early || over ? 0 : 1, Integer::sum);
                reasons.add(reason);
                // Retry even if this attempt was overdue, because this may be the only partner, and it is available
                // again.
                wantsTry |= !over;
                open -= over ? 0 : 1;
                over = true;
            }
            goOn();
        }

        void overdue() {
            synchronized (JointSignature.this) {
                if (over || result.isDone() || shares.size() == chosen.size()) {
                    return;
                }
                awaited.forEach(other -> partners.slow(other));
                wantsTry = true;
            }
            goOn();
        }
    }
}
