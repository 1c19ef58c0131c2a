package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailoverBudget;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election on time after the leader's connection has closed, as it does when the leader's process ends.
 *
 * <p>Ratis's timer sleeps for a whole election timeout, and starts again if any message arrived during that sleep. It
 * therefore notices a dead leader only after one or two timeouts. That tolerance suits a leader that is merely silent. After a
 * disconnect, this class waits for exactly {@link FailoverBudget#afterDisconnect}, and then does what Ratis's timer would do.
 * It does nothing while this member's own connection to the leader is open, because the leader is then only reconnecting.
 *
 * <p>The conditions are those of Ratis: no message for at least the minimum timeout, on which the leader's lease depends, and
 * no append in progress. The election begins with a pre-vote, so a leader that still has a majority stays. Ratis's timer keeps
 * running, and covers every other case.
 */
@NullMarked
public final class LeaderDisconnect implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderDisconnect.class);

    private final FailoverBudget budget;
    private final Predicate<RaftPeerId> isWitness;
    private final ScheduledExecutorService timer;
    private volatile RaftServer.@Nullable Division division;
    private volatile Predicate<RaftPeerId> isConnected = _ -> true;

    /** @param timer may have to wait for Ratis's monitor, and so for the disk; not shut down here */
    public LeaderDisconnect(FailoverBudget budget, Predicate<RaftPeerId> isWitness, ScheduledExecutorService timer) {
        this.budget = budget;
        this.isWitness = isWitness;
        this.timer = timer;
    }

    /**
     * Called once Raft is running. Earlier disconnects are ignored.
     *
     * @param connected whether this member has an open connection of its own to another member
     */
    public void raftStarted(RaftServer.Division started, Predicate<RaftPeerId> connected) {
        isConnected = connected;
        division = started;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private long term = -1;

            @Override
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto append) {
                    term = append.getLeaderTerm();
                }
                super.onMessage(message);
            }

            @Override
            public void onCancel() {
                try {
                    super.onCancel();
                } finally {
                    disconnected(term);
                }
            }
        };
    }

    private void disconnected(long term) {
        RaftServer.Division raft = division;
        if (raft == null || raft.getInfo().getCurrentTerm() != term) {
            return;
        }
        RaftPeerId leader = raft.getInfo().getLeaderId();
        List<RaftPeerId> followers = inOrder(raft.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(voter -> !voter.equals(leader))
                .toList());
        int rank = followers.indexOf(raft.getId());
        if (leader == null || rank < 0) {
            return;
        }
        Duration wait = budget.afterDisconnect(rank, followers.size(), ElectionTimeoutMax.get(raft.properties()));
        // An append that was under way at the disconnect ends a little later.
        Duration silence = wait.minus(budget.disconnectMargin());
        try {
            Future<?> unused = timer.schedule(
                    () -> !isConnected.test(leader) && standIfSilent(raft, term, silence),
                    wait.toNanos(),
                    TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            LOG.debug("the leader's connection closed during shutdown");
        }
    }

    /** The same order on every follower. Witnesses come last, because they do not stand this early. */
    private List<RaftPeerId> inOrder(List<RaftPeerId> followers) {
        return followers.stream()
                .sorted(Comparator.comparing(isWitness::test).thenComparing(RaftPeerId::toString))
                .toList();
    }

    /** Returns whether this member has become a candidate. A pre-vote that it has granted also ends the silence. */
    static boolean standIfSilent(RaftServer.Division raft, long term, Duration silence) {
        synchronized (raft) {
            DivisionInfo info = raft.getInfo();
            if (info.getLifeCycleState() != LifeCycle.State.RUNNING
                    || !info.isFollower()
                    || info.getCurrentTerm() != term) {
                return false;
            }
            FollowerInfoProto follower = info.getRoleInfoProto().getFollowerInfo();
            if (follower.getOutstandingOp() > 0
                    || follower.getLeaderInfo().getLastRpcElapsedTimeMs() < silence.toMillis()) {
                return false;
            }
            try {
                Method change = raft.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
                change.setAccessible(true);
                change.invoke(raft, /* skipPreVote */ false);
                return true;
            } catch (ReflectiveOperationException | RuntimeException e) {
                LOG.warn("cannot start an election early; waiting for the election timeout", e);
                return false;
            }
        }
    }
}
