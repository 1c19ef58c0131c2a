package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.peer.PeerCallException;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains signatures for this member's links, either locally if this member is the leader, or by forwarding the request
 * to the leader. A normal request runs entirely on the threads of those calls. The scheduler only handles requests that
 * have to wait.
 */
public final class ClusterSignatureService implements SignatureService {
    /**
     * The interval for checking requests that are waiting for a leader or for a retry. Every change of leadership also
     * triggers a check.
     */
    private static final long CHECK_MILLIS = 20;

    /** How often requests that wait for an answer are checked against their time limit. */
    private static final long PATIENT_CHECK_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSignatureService.class);

    private final RepeatedFailures defects = new RepeatedFailures();
    private final ClusterMember member;
    private final LeaderSigning leaderSigning;
    private final LinkKeys keys;
    private final HoldLimits limits;
    private final ScheduledExecutorService scheduler;
    private final PhaseTimes times;
    private final Set<HeldRequest> held = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private final AtomicBoolean patientCheckScheduled = new AtomicBoolean();
    private final ReceivedSignatures received = new ReceivedSignatures();
    private final RequestBudget budget = new RequestBudget();
    private final RetryBudget retries = new RetryBudget(Duration.ofMillis(CHECK_MILLIS));

    /**
     * How long a request is held while there is no answer.
     *
     * @param hold the limit, measured from receipt of the request; shorter than the validator node's own read deadline
     *     of 5 s
     * @param leaderless the hold ends earlier if there has been no contact with a leader for this long: 1.5 s, or more
     *     if elections may take long
     * @param nanoTime a monotonic clock
     */
    public record HoldLimits(Duration hold, Duration leaderless, LongSupplier nanoTime) {
        public static final Duration HOLD = FailoverBudget.HOLD;
    }

    /**
     * @param scheduler checks waiting requests; not shut down here
     * @param times receives how long calls to the leader take
     */
    public ClusterSignatureService(
            ClusterMember member,
            LeaderSigning leaderSigning,
            LinkKeys keys,
            HoldLimits limits,
            ScheduledExecutorService scheduler,
            PhaseTimes times) {
        this.member = member;
        this.leaderSigning = leaderSigning;
        this.keys = keys;
        this.limits = limits;
        this.scheduler = scheduler;
        this.times = times;
        member.onLeadership(_ -> checkSoon());
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return keys.publicKey(chainId, validator);
    }

    @Override
    public Optional<ConsensusPublicKey> nextKey(String chainId) {
        return keys.nextKey(chainId);
    }

    @Override
    public CompletableFuture<RotationState> followRotation(KeyId next) {
        return keys.followRotation(next);
    }

    @Override
    public CompletableFuture<SignatureResult> sign(
            String validator, long connection, ConsensusPublicKey key, PrivvalRequest request, long receivedNanos) {
        LeaderRequest asked = LeaderRequest.of(key, validator, connection, request);
        return budget.runInTurn(asked, () -> hold(new HeldRequest(asked, receivedNanos)));
    }

    private CompletableFuture<SignatureResult> hold(HeldRequest one) {
        held.add(one);
        one.result.whenComplete((_, _) -> held.remove(one));
        one.check();
        checkLater();
        return one.result;
    }

    /// A request that is being held. It is sent to the leader, and sent again with the same bytes after every failed
    /// attempt and every leader change, until one of the following events ends it.
    ///
    /// Events that end a held request:
    ///
    /// | event                                                               | result       |
    /// |---------------------------------------------------------------------|--------------|
    /// | any attempt was signed or refused; a committed decision stays valid | that answer  |
    /// | the hold time since receipt is over                                 | [Unanswered] |
    /// | there has been no contact with a leader for the leaderless limit    | [Unanswered] |
    private final class HeldRequest {
        private final LeaderRequest request;
        private final long receivedNanos;
        private final CompletableFuture<SignatureResult> result = new CompletableFuture<>();

        private int attempts;
        private boolean inFlight;
        private Optional<MemberId> askedLeader = Optional.empty();
        private long askedTerm = -1;
        private long askedNanos;
        private Optional<RetryBudget.Failure> lastFailure = Optional.empty();
        private Reason lastReason = ReasonCode.NOT_COMMITTED.because("the leader has not answered");

        HeldRequest(LeaderRequest request, long receivedNanos) {
            this.request = request;
            this.receivedNanos = receivedNanos;
        }

        /** Whether the request still needs an answer, and no attempt is in progress. */
        synchronized boolean needsAttempt() {
            return !inFlight && !result.isDone();
        }

        /** Decides what to do next. Called at receipt, at regular intervals, and after every change of leadership. */
        void check() {
            next().ifPresent(Runnable::run);
        }

        /** The next action, which must be run without the lock. */
        private synchronized Optional<Runnable> next() {
            if (result.isDone()) {
                return Optional.empty();
            }
            Duration remaining = limits.hold().minusNanos(limits.nanoTime().getAsLong() - receivedNanos);
            if (remaining.isNegative() || remaining.isZero()) {
                return ending(lastReason.heldFor(limits.hold()));
            }
            if (member.sinceLeaderHeard().compareTo(limits.leaderless()) >= 0) {
                return ending(ReasonCode.NO_LEADER.because(
                        "has been reachable for " + limits.leaderless().toMillis() + " ms"));
            }
            Leadership leadership = member.leadership();
            if (leadership.leader().isEmpty()) {
                lastReason = ReasonCode.NO_LEADER.because("is known");
                return Optional.empty();
            }
            // A call to an unreachable host would block until the hold time expires, so a new leader is called in
            // parallel.
            long now = limits.nanoTime().getAsLong();
            boolean wait = inFlight
                    || now - askedNanos < RequestBudget.resendPause(request).toNanos();
            boolean sameLeader = leadership.leader().equals(askedLeader) && leadership.term() == askedTerm;
            if (sameLeader && (wait || !retries.take(lastFailure.orElseThrow(), now))) {
                return Optional.empty();
            }
            boolean here = leadership.role() == RaftRole.LEADER;
            if (here && !leadership.ready()) {
                lastReason = ReasonCode.NO_LEADER.because("is ready: this member has only just become the leader");
                return Optional.empty();
            }
            askedLeader = leadership.leader();
            askedTerm = leadership.term();
            askedNanos = now;
            inFlight = true;
            int number = ++attempts;
            MemberId leader = leadership.leader().get();
            return Optional.of(() -> ask(number, here, leader, remaining));
        }

        private Optional<Runnable> ending(Reason reason) {
            return Optional.of(() -> result.complete(new Unanswered(reason)));
        }

        private void ask(int number, boolean here, MemberId leader, Duration remaining) {
            CompletableFuture<SignatureResult> reply;
            try {
                reply = here
                        ? leaderSigning.sign(member.self(), request, remaining)
                        : forward(leader, request, remaining);
            } catch (RuntimeException failed) {
                reply = CompletableFuture.failedFuture(failed);
            }
            reply.whenComplete((outcome, failure) -> {
                if (failure != null) {
                    unanswered(number, reasonOf(failure));
                    return;
                }
                switch (outcome) {
                    case Unanswered(Reason reason) -> unanswered(number, reason);
                    case SignatureResult.Signed _, SignatureResult.Refused _ -> {
                        retries.answered();
                        result.complete(outcome);
                    }
                }
            });
        }

        /** Records a failed attempt. The next check retries, unless a later attempt is already in progress. */
        private void unanswered(int number, Reason reason) {
            synchronized (this) {
                lastReason = reason;
                if (number != attempts) {
                    return;
                }
                inFlight = false;
                lastFailure = Optional.of(retries.failed(limits.nanoTime().getAsLong()));
            }
            checkLater();
        }

        private static Reason reasonOf(Throwable failure) {
            Throwable cause = PlainCause.unwrapped(failure);
            if (cause instanceof PeerCallException) {
                return ReasonCode.LEADER_UNREACHABLE.because(cause.getMessage());
            }
            ReasonCode code = cause instanceof ForwardFormatException ? ReasonCode.BAD_PEER_MESSAGE : ReasonCode.DEFECT;
            return code.because(PlainCause.of(cause));
        }
    }

    /**
     * Forwards the request to the leader. Fails like {@link ClusterMember#callSign}, and with
     * {@link ForwardFormatException} if the reply cannot be read.
     */
    private CompletableFuture<SignatureResult> forward(MemberId leader, LeaderRequest request, Duration remaining) {
        long asked = System.nanoTime();
        return member.callSign(leader, ForwardCodec.encode(request), remaining).thenApply(bytes -> {
            SignatureResult result;
            try {
                result = ForwardCodec.decodeResult(bytes);
            } catch (ForwardFormatException e) {
                throw new CompletionException(e);
            }
            result = received.verified(request, result);
            times.took(SigningPhase.FORWARD, System.nanoTime() - asked);
            return result;
        });
    }

    public int waiting() {
        return held.size();
    }

    private void checkSoon() {
        try {
            scheduler.execute(this::checkAll);
        } catch (RejectedExecutionException _) {
            LOG.debug("leadership changed during shutdown");
        }
    }

    /** Schedules the next check, unless one is scheduled already or nothing waits. */
    private void checkLater() {
        if (held.stream().anyMatch(HeldRequest::needsAttempt)) {
            schedule(checkScheduled, CHECK_MILLIS);
        } else if (!held.isEmpty()) {
            schedule(patientCheckScheduled, PATIENT_CHECK_MILLIS);
        }
    }

    private void schedule(AtomicBoolean scheduled, long millis) {
        if (!scheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            scheduler.schedule(
                    () -> {
                        // Cleared before the check, so that a request that arrives during it schedules its own.
                        scheduled.set(false);
                        checkAll();
                        checkLater();
                    },
                    millis,
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            LOG.debug("a request is still waiting while the member shuts down");
        }
    }

    /**
     * Catches failures separately for each request. An uncaught exception would stop all future checks, and the other
     * requests would never complete.
     */
    private void checkAll() {
        boolean failed = false;
        for (HeldRequest one : held) {
            try {
                one.check();
            } catch (RuntimeException defect) {
                failed = true;
                if (defects.isNew(this, defect.toString())) {
                    LOG.error("checking a waiting request failed; the check will be retried", defect);
                }
            }
        }
        if (!failed) {
            defects.end(this);
        }
    }
}
