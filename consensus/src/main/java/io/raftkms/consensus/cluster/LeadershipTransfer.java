package io.raftkms.consensus.cluster;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.ratis.DivisionView;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.RaftConnections;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands leadership over to another member. The handover is complete when this member has heard from the new leader.
 *
 * <p>No command is accepted during a handover, and Ratis waits for the whole timeout even if the successor has refused.
 * The successor is therefore asked first whether it stands for election. Handovers run one after the other.
 */
final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    /** Delays the next attempt, because a leader that was just elected again is not ready immediately. */
    private static final Executor AGAIN = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private final RaftServer server;
    private final RaftGroupId group;
    private final MemberId self;
    private final DivisionView view;
    private final RaftConnections connections;
    private final Duration attempt;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    /** Completes when the newest handover has ended, regardless of its result. */
    private final AtomicReference<CompletableFuture<Void>> newest =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    private volatile boolean steppingDown;

    /**
     * @param to the successor that the caller has named
     * @param preparation see {@link ClusterMember#beforeHandover}
     * @param until the deadline, in nanoseconds of the monotonic clock
     */
    private record Handover(Optional<MemberId> to, Supplier<CompletableFuture<Void>> preparation, long until) {}

    /**
     * @param attempt the time limit for one member to take over; a member that has not answered for longer than this is
     *     not asked
     */
    LeadershipTransfer(
            RaftServer server,
            RaftGroupId group,
            MemberId self,
            DivisionView view,
            RaftConnections connections,
            Duration attempt) {
        this.server = server;
        this.group = group;
        this.self = self;
        this.view = view;
        this.connections = connections;
        this.attempt = attempt;
    }

    /** True while a handover is in progress; commands are refused during that time. */
    boolean steppingDown() {
        return steppingDown;
    }

    /** See {@link ClusterMember#transferLeadership}. */
    CompletableFuture<MemberId> start(
            Optional<MemberId> to, Supplier<CompletableFuture<Void>> preparation, Duration timeout) {
        if (to.isPresent() && !view.voters().contains(to.get())) {
            return failed(to.get() + " is not a voter of this cluster");
        }
        if (to.filter(MemberId::isWitness).isPresent()) {
            return failed(to.get().name() + " is a witness: it holds no keys and cannot sign");
        }
        boolean led = leads();
        if (to.equals(Optional.of(self))) {
            return led ? CompletableFuture.completedFuture(self) : failed("this member is not the leader");
        }
        return inTurn(() -> {
            // The previous handover may already have moved leadership to a suitable member.
            Optional<MemberId> done = led ? successor(to, view.leadership(false)) : Optional.empty();
            return done.map(CompletableFuture::completedFuture)
                    .orElseGet(() ->
                            attempt(new Handover(to, preparation, System.nanoTime() + timeout.toNanos()), Set.of()));
        });
    }

    /** See {@link ClusterMember#stepDown}. */
    CompletableFuture<Void> stepDown(Supplier<CompletableFuture<Void>> preparation, Duration timeout) {
        if (!leads()) {
            return CompletableFuture.failedFuture(new TransferException("this member is not the leader", null, false));
        }
        return inTurn(() -> !leads()
                ? CompletableFuture.<Void>completedFuture(null)
                : preparation.get().thenCompose(_ -> becomeFollower(timeout)));
    }

    /**
     * Without a named successor Ratis only turns the leader into a follower; an election starts after the normal
     * timeout.
     */
    private CompletableFuture<Void> becomeFollower(Duration timeout) {
        steppingDown = true;
        return send(Optional.empty(), timeout.toMillis()).handle((reply, failure) -> {
            Throwable cause = failure != null ? failure : reply.getException();
            if (cause != null) {
                throw new CompletionException(
                        new TransferException("Leadership did not move: " + cause.getMessage(), cause));
            }
            return null;
        });
    }

    private <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> handover) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> before = newest.getAndSet(ended);
        // Ratis holds locks while it reports the end of a handover.
        return before.thenCompose(before.isDone() ? _ -> handover.get() : _ -> again(handover))
                .whenComplete((_, _) -> {
                    steppingDown = false;
                    ended.complete(null);
                });
    }

    private boolean leads() {
        return view.leadership(false).role() == RaftRole.LEADER;
    }

    /**
     * Returns the current leader if it is an acceptable successor: it is not this member, and the caller either named
     * it or named no successor.
     */
    private Optional<MemberId> successor(Optional<MemberId> to, Leadership now) {
        return now.leader()
                .filter(leader -> !leader.equals(self) && to.orElse(leader).equals(leader));
    }

    /** @param silent members that were asked to take over and did not stand for election */
    private CompletableFuture<MemberId> attempt(Handover handover, Set<MemberId> silent) {
        Leadership leadership = view.leadership(false);
        if (leadership.role() != RaftRole.LEADER) {
            return failed("this member is not the leader; "
                    + leadership
                            .leader()
                            .map(leader -> leader + " is the leader")
                            .orElse("no leader is known"));
        }
        Optional<MemberId> to = handover.to();
        Map<MemberId, Duration> heard = view.lastHeard();
        if (to.isPresent() && !answers(to.get(), heard)) {
            return failed(to.get() + " does not answer");
        }
        Optional<MemberId> found = to.or(() -> mostUpToDate(heard, silent));
        if (found.isEmpty()) {
            return failed("no other voter answers" + (silent.isEmpty() ? "" : " and is eligible for election"));
        }
        MemberId target = found.get();
        // Do not continue on the gRPC thread, because a leader that steps down waits for that thread.
        return connections.whyNoCandidate(target, attempt).thenComposeAsync(refusal -> {
            if (refusal.isEmpty()) {
                return handover.preparation()
                        .get()
                        .thenCompose(_ -> handTo(target, handover, silent, leadership.term()));
            }
            return to.isPresent() ? failed(target + " " + refusal.get()) : attempt(handover, with(silent, target));
        });
    }

    private CompletableFuture<MemberId> handTo(MemberId target, Handover handover, Set<MemberId> silent, long term) {
        steppingDown = true;
        return request(target, handover.until())
                .handle((reply, failure) -> {
                    Throwable cause = failure != null ? failure : reply.getException();
                    return cause == null
                            ? CompletableFuture.completedFuture(target)
                            : afterFailure(handover, target, term, silent, cause);
                })
                .thenCompose(next -> next);
    }

    /**
     * Continues after an attempt in which the target did not become leader. If another member won the election and the
     * caller named no successor, that is a success. If this member won, it tries again. While the election is
     * undecided, it waits. A target that never became a candidate is not asked again, because nothing can be committed
     * while the leader waits for it.
     *
     * @param term the term in which the target was asked; if the target becomes a candidate, the term increases
     */
    private CompletableFuture<MemberId> afterFailure(
            Handover handover, MemberId target, long term, Set<MemberId> silent, Throwable cause) {
        Leadership now = view.leadership(false);
        Optional<MemberId> other = successor(handover.to(), now);
        if (other.isPresent()) {
            return CompletableFuture.completedFuture(other.get());
        }
        boolean timeLeft = System.nanoTime() - handover.until() < 0;
        if (now.leader().isEmpty() && timeLeft) {
            return again(() -> afterFailure(handover, target, term, silent, cause));
        }
        // Any other exception means that Ratis did not ask the target, for example because this leader is not ready.
        boolean ignored = now.term() == term && cause instanceof TransferLeadershipException;
        if (now.role() == RaftRole.LEADER
                && timeLeft
                && !(ignored && handover.to().isPresent())) {
            return again(() -> attempt(handover, ignored ? with(silent, target) : silent));
        }
        return CompletableFuture.failedFuture(
                new TransferException("Leadership did not move to " + target + ": " + cause.getMessage(), cause));
    }

    private static <T> CompletableFuture<T> again(Supplier<CompletableFuture<T>> step) {
        return CompletableFuture.supplyAsync(step, AGAIN).thenCompose(next -> next);
    }

    /**
     * Asks Ratis to transfer leadership. Ratis refuses every command until the transfer succeeds or times out.
     *
     * <p>If its call to the target fails very quickly, Ratis 3.3 reports the failure but leaves the transfer pending,
     * without a timeout. The leader then refuses every command until its leadership ends. A stuck transfer can be
     * recognized because a repeated request returns the same exception object.
     */
    private CompletableFuture<RaftClientReply> request(MemberId target, long until) {
        long left = Math.max(1, Math.min(attempt.toMillis(), TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime())));
        CompletableFuture<RaftClientReply> first = send(Optional.of(target), left);
        Optional<TransferLeadershipException> failure = failureSoFar(first);
        if (failure.isEmpty()) {
            return first;
        }
        CompletableFuture<RaftClientReply> second = send(Optional.of(target), left);
        if (!failureSoFar(second).equals(failure)) {
            return second;
        }
        LOG.warn(
                "giving up leadership: the handover to {} failed, and Raft no longer accepts commands on this"
                        + " member",
                target.name());
        return becomeFollower(attempt).exceptionally(_ -> null).thenCompose(_ -> first);
    }

    private static Optional<TransferLeadershipException> failureSoFar(CompletableFuture<RaftClientReply> reply) {
        return Optional.ofNullable(reply.exceptionally(_ -> null).getNow(null))
                .map(RaftClientReply::getTransferLeadershipException);
    }

    private CompletableFuture<RaftClientReply> send(Optional<MemberId> target, long timeoutMillis) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                client,
                server.getId(),
                group,
                nextCallId.getAndIncrement(),
                target.map(GroupLayout::peerId).orElse(null),
                timeoutMillis);
        try {
            return server.transferLeadershipAsync(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Optional<MemberId> mostUpToDate(Map<MemberId, Duration> heard, Set<MemberId> silent) {
        Set<MemberId> voters = view.voters();
        return view.matchIndexes().entrySet().stream()
                .filter(follower -> voters.contains(follower.getKey()) && !silent.contains(follower.getKey()))
                .filter(follower -> !follower.getKey().isWitness() && answers(follower.getKey(), heard))
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    private boolean answers(MemberId member, Map<MemberId, Duration> heard) {
        return heard.containsKey(member) && heard.get(member).compareTo(attempt) <= 0;
    }

    private static Set<MemberId> with(Set<MemberId> silent, MemberId one) {
        Set<MemberId> more = new HashSet<>(silent);
        more.add(one);
        return more;
    }

    private CompletableFuture<MemberId> failed(String why) {
        return CompletableFuture.failedFuture(
                new TransferException("Leadership did not move: " + why, null, steppingDown));
    }
}
