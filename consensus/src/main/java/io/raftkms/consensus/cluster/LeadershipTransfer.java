package io.raftkms.consensus.cluster;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.ratis.DivisionView;
import io.raftkms.consensus.ratis.GroupLayout;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;

/** Hands leadership over to another member. The handover is complete when this member has heard from the new leader. */
final class LeadershipTransfer {
    /** Delays the next attempt, because a leader that was just elected again is not ready immediately. */
    private static final Executor AGAIN = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private final RaftServer server;
    private final RaftGroupId group;
    private final MemberId self;
    private final DivisionView view;
    private final Duration attempt;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    private final AtomicBoolean steppingDown = new AtomicBoolean();

    /**
     * @param attempt how long one member may take to take over; a member that was not heard for longer than this is not
     *     asked
     */
    LeadershipTransfer(RaftServer server, RaftGroupId group, MemberId self, DivisionView view, Duration attempt) {
        this.server = server;
        this.group = group;
        this.self = self;
        this.view = view;
        this.attempt = attempt;
    }

    /** True while a handover is in progress; commands are refused during that time. */
    boolean steppingDown() {
        return steppingDown.get();
    }

    /** See {@link ClusterMember#transferLeadership}. */
    CompletableFuture<MemberId> start(Optional<MemberId> to, Duration timeout) {
        if (to.isPresent() && !view.voters().contains(to.get())) {
            return failed(to.get() + " is not a voter of this cluster");
        }
        if (to.filter(MemberId::isWitness).isPresent()) {
            return failed(to.get().name() + " is a witness: it has no key, so nothing would be signed");
        }
        if (to.equals(Optional.of(self))) {
            return failed(self + " is this member: leadership cannot be transferred to itself");
        }
        if (!steppingDown.compareAndSet(false, true)) {
            return failed("another leadership transfer is in progress");
        }
        return attempt(to, Set.of(), System.nanoTime() + timeout.toNanos())
                .whenComplete((leader, failure) -> steppingDown.set(false));
    }

    /** See {@link ClusterMember#stepDown}. */
    CompletableFuture<Void> stepDown(Duration timeout) {
        if (view.leadership(false).role() != RaftRole.LEADER) {
            return CompletableFuture.failedFuture(new TransferException("this member is not the leader", null));
        }
        if (!steppingDown.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new TransferException("another leadership transfer is in progress", null));
        }
        // Without a named successor Ratis only turns the leader into a follower; the next election starts after the
        // normal timeout.
        return send(Optional.empty(), timeout.toMillis()).handle((reply, failure) -> {
            steppingDown.set(false);
            Throwable cause = failure != null ? failure : reply.getException();
            if (cause != null) {
                throw new CompletionException(
                        new TransferException("Leadership did not move: " + cause.getMessage(), cause));
            }
            return null;
        });
    }

    /** @param silent members that were asked to take over and did not stand for election */
    private CompletableFuture<MemberId> attempt(Optional<MemberId> to, Set<MemberId> silent, long until) {
        Leadership leadership = view.leadership(false);
        if (leadership.role() != RaftRole.LEADER) {
            return failed("this member is not the leader; "
                    + leadership.leader().map(leader -> leader + " is").orElse("no leader is known"));
        }
        Map<MemberId, Duration> heard = view.lastHeard();
        if (to.isPresent() && !answers(to.get(), heard)) {
            return failed(to.get() + " does not answer");
        }
        Optional<MemberId> target = to.or(() -> mostUpToDate(heard, silent));
        if (target.isEmpty()) {
            return failed("no other voter answers" + (silent.isEmpty() ? "" : " and can be elected"));
        }
        return request(target.get(), until)
                .handle((reply, failure) -> {
                    Throwable cause = failure != null ? failure : reply.getException();
                    return cause == null
                            ? CompletableFuture.completedFuture(target.get())
                            : afterFailure(to, target.get(), leadership.term(), silent, until, cause);
                })
                .thenCompose(next -> next);
    }

    /**
     * Continues after an attempt in which the target did not become leader. If another member won the election and the
     * caller named no successor, that is a success. If this member won, it tries again. While the election is
     * undecided, it waits. A target that did not stand at all is not asked again, because nothing can be committed
     * while it is being waited for.
     *
     * @param term the term in which the target was asked; if the target stands, the term rises
     */
    private CompletableFuture<MemberId> afterFailure(
            Optional<MemberId> to, MemberId target, long term, Set<MemberId> silent, long until, Throwable cause) {
        Leadership now = view.leadership(false);
        Optional<MemberId> other = now.leader().filter(leader -> !leader.equals(self));
        if (other.isPresent() && (to.isEmpty() || to.equals(other))) {
            return CompletableFuture.completedFuture(other.get());
        }
        boolean timeLeft = System.nanoTime() - until < 0;
        if (now.leader().isEmpty() && timeLeft) {
            return again(() -> afterFailure(to, target, term, silent, until, cause));
        }
        // Any other exception means that Ratis did not ask the target, for example because this leader is not ready.
        boolean ignored = now.term() == term && cause instanceof TransferLeadershipException;
        if (now.role() == RaftRole.LEADER && timeLeft && !(ignored && to.isPresent())) {
            return again(() -> attempt(to, ignored ? with(silent, target) : silent, until));
        }
        return CompletableFuture.failedFuture(
                new TransferException("Leadership did not move to " + target + ": " + cause.getMessage(), cause));
    }

    private static CompletableFuture<MemberId> again(Supplier<CompletableFuture<MemberId>> step) {
        return CompletableFuture.supplyAsync(step, AGAIN).thenCompose(next -> next);
    }

    /** Asks Ratis to transfer leadership. Ratis refuses every command until the transfer succeeds or times out. */
    private CompletableFuture<RaftClientReply> request(MemberId target, long until) {
        long left = Math.min(attempt.toMillis(), TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime()));
        return send(Optional.of(target), Math.max(1, left));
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

    private static CompletableFuture<MemberId> failed(String why) {
        return CompletableFuture.failedFuture(new TransferException("Leadership did not move: " + why, null));
    }
}
