package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Gets the signatures for a relay's links from the members. It asks one member, usually the leader. If the answer is
/// late, it asks the next one too, and so on: a member that does not lead holds the request until there is a leader
/// that answers. That is safe, because the ledger decides only once for each position, however often it is asked.
/// [CopyBudget] limits these copies while the cluster is only slow, and [RetryBudget] limits the retries while it signs
/// nothing.
///
/// Events that end a request:
///
/// | event                                                                               | result                 |
/// |-------------------------------------------------------------------------------------|------------------------|
/// | a signature that matches the request                                                | that signature         |
/// | a refusal by the ledger, once the members that were asked have answered or are late | that refusal           |
/// | member-specific refusals from a majority that includes every reachable member       | the first refusal      |
/// | the hold time is over                                                               | [Unanswered]; the node |
/// |                                                                                     |   asks again           |
public final class RelaySignatureService implements SignatureService {
    /** A response is considered late after this multiple of the median latency of recent signatures. */
    private static final int LATE_FACTOR = 3;

    /** The largest request is late only after 2 s. Copies of it would slow down a connection that is already slow. */
    private static final int LARGE_FACTOR = 8;

    private static final int MEASURED = 15;
    /** The lower bound. With a shorter time, normal scheduling pauses would double the members' work. */
    private static final Duration EARLIEST = Duration.ofMillis(30);
    /**
     * The upper bound, which ensures that a second member has the request by the time an election ends. It also applies
     * until the first latency has been measured.
     */
    private static final Duration LATEST = FailoverBudget.RELAY_PATIENCE;
    /** Pause before a member that gave no answer is asked again. */
    private static final Duration AGAIN = FailoverBudget.RELAY_RETRY;

    private final RelayTargets members;
    private final LinkKeys keys;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoTime;
    private final Runnable askedAnother;
    private final Supplier<String> instance;
    private final ReceivedSignatures received = new ReceivedSignatures();
    private final RequestBudget budget = new RequestBudget();
    private final CopyBudget copies = new CopyBudget();
    private final Map<RelayTarget, RetryBudget> retries = new WeakHashMap<>();
    private final Deque<Long> latestNanos = new ArrayDeque<>();
    /** Each report makes the relay query all members, so requests that have waited together make only one. */
    private final AtomicLong overtakenReports = new AtomicLong();

    /**
     * @param timer not shut down here
     * @param nanoTime the monotonic clock of the timer and of the links
     * @param askedAnother called for each request for which more than one member is asked
     * @param instance identifies this relay instance in the members' audit logs
     */
    public RelaySignatureService(
            RelayTargets members,
            ScheduledExecutorService timer,
            LongSupplier nanoTime,
            Runnable askedAnother,
            Supplier<String> instance) {
        this.members = members;
        this.keys = new RelayRotations(members, nanoTime);
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.askedAnother = askedAnother;
        this.instance = instance;
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return keys.publicKey(chainId, validator);
    }

    @Override
    public CompletableFuture<Void> keysChecked() {
        return members.keysChecked();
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
        return budget.runInTurn(asked, () -> {
            OpenRequest open = new OpenRequest(asked, receivedNanos);
            open.askNext();
            return open.result;
        });
    }

    /** The time after which an answer is late. */
    private synchronized Duration patience() {
        if (latestNanos.isEmpty()) {
            return LATEST;
        }
        long median = latestNanos.stream().sorted().toList().get(latestNanos.size() / 2);
        return Duration.ofNanos(Math.clamp(LATE_FACTOR * median, EARLIEST.toNanos(), LATEST.toNanos()));
    }

    private synchronized RetryBudget retriesTo(RelayTarget member) {
        return retries.computeIfAbsent(member, _ -> new RetryBudget(AGAIN));
    }

    private synchronized void measured(long nanos) {
        latestNanos.addLast(nanos);
        if (latestNanos.size() > MEASURED) {
            latestNanos.removeFirst();
        }
    }

    /** A request that has no result yet. Nothing that runs under its lock blocks. */
    private final class OpenRequest {
        private final LeaderRequest request;
        private final byte[] bytes;
        private final long receivedNanos;
        /** A large request takes longer, and costs more to repeat. Zero for an ordinary vote. */
        private final Duration extra;

        private final Duration patience;
        private final long reportsBefore = overtakenReports.get();
        private final CompletableFuture<SignatureResult> result = new CompletableFuture<>();
        private final Map<RelayTarget, CompletableFuture<byte[]>> calls = new HashMap<>();
        private final Map<RelayTarget, Refused> refusals = new LinkedHashMap<>();
        /** The last failed call to each member. */
        private final Map<RelayTarget, RetryBudget.Failure> failures = new HashMap<>();

        private RelayTarget first;
        private boolean several;
        private Optional<Refused> byLedger = Optional.empty();
        private Reason lastReason = ReasonCode.MEMBERS_UNREACHABLE.because(" in time");
        private Future<?> next = CompletableFuture.completedFuture(null);

        OpenRequest(LeaderRequest request, long receivedNanos) {
            this.request = request;
            this.bytes = ForwardCodec.encode(request, instance.get());
            this.receivedNanos = receivedNanos;
            this.extra = RequestBudget.resendPause(request);
            this.patience = patience().plus(extra.multipliedBy(LARGE_FACTOR));
        }

        /** Called at receipt, whenever the latest call is late, and after each call that ended without a result. */
        synchronized void askNext() {
            if (result.isDone()) {
                return;
            }
            long now = nanoTime.getAsLong();
            Duration left = HoldLimits.HOLD.minusNanos(now - receivedNanos);
            if (byLedger.isPresent() || left.isNegative() || left.isZero()) {
                end(byLedger.isPresent() ? byLedger.get() : new Unanswered(lastReason.heldFor(HoldLimits.HOLD)));
                return;
            }
            List<RelayTarget> all = members.inOrder(request.key());
            if (refusals.size() >= members.majority()
                    && all.stream().filter(RelayTarget::answers).allMatch(refusals::containsKey)) {
                end(refusals.values().iterator().next());
                return;
            }
            Optional<RelayTarget> member = choose(all, now);
            Duration pause = member.isPresent() ? copies.take(calls.keySet(), patience, now) : AGAIN;
            if (pause.isZero()) {
                ask(member.orElseThrow(), left, now);
            } else {
                askNextAfter(Collections.min(List.of(pause, left)));
            }
        }

        /** Prefers a member that has not been called yet to a member that has failed. */
        private Optional<RelayTarget> choose(List<RelayTarget> all, long now) {
            List<RelayTarget> idle = all.stream()
                    .filter(member -> !calls.containsKey(member) && !refusals.containsKey(member))
                    .sorted(Comparator.comparing(failures::containsKey))
                    .toList();
            for (RelayTarget member : idle) {
                RetryBudget.Failure last = failures.get(member);
                if (last == null
                        || (now - last.nanos() >= AGAIN.plus(extra).toNanos()
                                && retriesTo(member).take(last, now))) {
                    return Optional.of(member);
                }
            }
            return Optional.empty();
        }

        private void askNextAfter(Duration pause) {
            next.cancel(false);
            next = timer.schedule(this::askNext, pause.toNanos(), TimeUnit.NANOSECONDS);
        }

        private void ask(RelayTarget member, Duration left, long askedNanos) {
            if (first == null) {
                first = member;
            } else if (!several && member != first) {
                several = true;
                askedAnother.run();
            }
            CompletableFuture<byte[]> call = member.sign(bytes, left);
            calls.put(member, call);
            // Only after the call, because waking the timer's thread would delay it.
            askNextAfter(Collections.min(List.of(patience, left)));
            call.whenComplete((reply, failure) -> answered(member, resultOf(reply, failure), askedNanos));
        }

        private SignatureResult resultOf(byte[] reply, Throwable failure) {
            try {
                return failure != null
                        ? new Unanswered(ReasonCode.MEMBERS_UNREACHABLE.because(": " + PlainCause.of(failure)))
                        : received.verified(request, ForwardCodec.decodeResult(reply));
            } catch (ForwardFormatException e) {
                return new Unanswered(ReasonCode.BAD_PEER_MESSAGE.because(e.getMessage()));
            }
        }

        private synchronized void answered(RelayTarget member, SignatureResult answer, long askedNanos) {
            if (result.isDone()) {
                return;
            }
            calls.remove(member);
            switch (answer) {
                case Signed _ -> {
                    end(answer);
                    retriesTo(member).answered();
                    copies.signed(member, nanoTime.getAsLong());
                    if (extra.isZero()) {
                        measured(nanoTime.getAsLong() - askedNanos);
                    }
                    if (member != first && overtakenReports.compareAndSet(reportsBefore, reportsBefore + 1)) {
                        members.overtaken(first);
                    }
                    return;
                }
                case Unanswered(Reason reason) -> {
                    // A reason reported by a member is more informative than another member being unreachable.
                    if (reason.code() != ReasonCode.MEMBERS_UNREACHABLE
                            || lastReason.code() == ReasonCode.MEMBERS_UNREACHABLE) {
                        lastReason = reason;
                    }
                    failures.put(member, retriesTo(member).failed(nanoTime.getAsLong()));
                }
                case Refused refused
                when !refused.byLedger() -> {
                    lastReason = refused.reason();
                    refusals.put(member, refused);
                }
                case Refused refused -> {
                    if (byLedger.isEmpty()) {
                        // A signature that was decided before this refusal may still be on its way.
                        byLedger = Optional.of(refused);
                        askNextAfter(patience);
                    }
                }
            }
            if (byLedger.isEmpty() || calls.isEmpty()) {
                askNext();
            }
        }

        private void end(SignatureResult answer) {
            result.complete(answer);
            next.cancel(false);
            calls.values().forEach(call -> call.cancel(false));
        }
    }
}
