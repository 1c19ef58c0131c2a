package io.raftkms.consensus.ratis;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.RepeatedFailures;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a member cast Raft votes while it is being added. From the first entry of the addition on, a candidate needs a
 * majority of the new voters. If a dead member is being replaced, that majority includes the new member. Ratis 3.3 lets
 * it vote only after the second entry, so a change of the leader between the two entries would stop the cluster.
 *
 * <p>A candidate asks only the voters of its own membership, so its request shows that the addition has begun. This
 * member then becomes a follower. That is safe, because Ratis still applies all of its rules for a vote, and only the
 * candidate decides whose votes count. If this member's log lacks the addition, it does not stand for election (see
 * {@link KnownGroups}).
 *
 * <p>Runs under the lock of {@link RaftGate.OneAtATimeInterceptor}. Uses private members of Ratis.
 */
@NullMarked
final class JoiningVoter implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(JoiningVoter.class);
    private static final String REQUEST_VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();
    private static final String REASON = "asked for a Raft vote";

    private final MemberSettings.Member self;
    private final RepeatedFailures failures = new RepeatedFailures();
    private volatile Optional<RaftServer.Division> division = Optional.empty();

    JoiningVoter(MemberSettings.Member self) {
        this.self = self;
    }

    void raftStarted(RaftServer.Division now) {
        division = Optional.of(now);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall.Listener<Q> ratis = next.startCall(call, headers);
        if (self.listener() || !call.getMethodDescriptor().getFullMethodName().equals(REQUEST_VOTE)) {
            return ratis;
        }
        return new SimpleForwardingServerCallListener<>(ratis) {
            @Override
            public void onHalfClose() {
                division.ifPresent(JoiningVoter.this::prepareVote);
                super.onHalfClose();
            }
        };
    }

    private void prepareVote(RaftServer.Division raft) {
        synchronized (raft) {
            if (!waitsForAddition(raft)) {
                return;
            }
            try {
                // A follower that is missing from its own membership shuts down at its election timeout.
                new GroupLog.MissedVoters(raft).admit(withSelf(raft.getRaftConf()));
                if (isVoter(raft.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).stream())) {
                    becomeFollower(raft);
                    LOG.info(
                            "the leader was lost while this member was being added; it now takes part in the election");
                }
            } catch (IOException | ReflectiveOperationException e) {
                if (failures.isNew(this, e.toString())) {
                    LOG.warn("cannot cast a Raft vote while this member is being added: {}", PlainCause.of(e));
                }
            }
        }
    }

    /** Ratis keeps such a member as a listener, or after a restart in the state STARTING, like one that is leaving. */
    private boolean waitsForAddition(RaftServer.Division raft) {
        DivisionInfo info = raft.getInfo();
        boolean mute = info.getLifeCycleState() == LifeCycle.State.STARTING || (info.isAlive() && info.isListener());
        RaftConfiguration now = raft.getRaftConf();
        // An addition begins only after the member has copied the log. A reported membership does not show that.
        boolean hasLog = now.getLogEntryIndex() >= 0 && raft.getRaftLog().getNextIndex() > 0;
        return mute && hasLog && !isVoter(now.getPreviousPeers(RaftPeerRole.FOLLOWER).stream());
    }

    private boolean isVoter(Stream<RaftPeer> voters) {
        return voters.anyMatch(peer -> GroupLayout.memberId(peer.getId()).equals(self.id()));
    }

    private GroupConfiguration withSelf(RaftConfiguration now) {
        Stream<MemberSettings.Member> others = Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> now.getCurrentPeers(role).stream()
                        .map(peer -> GroupLayout.member(peer, role == RaftPeerRole.LISTENER)))
                .filter(member -> !member.id().equals(self.id()));
        return GroupConfiguration.configured(
                Stream.concat(others, Stream.of(self)).toList());
    }

    private static void becomeFollower(RaftServer.Division raft) throws ReflectiveOperationException {
        Field lifeCycle = raft.getClass().getDeclaredField("lifeCycle");
        Method setRole = raft.getClass().getDeclaredMethod("setRole", RaftPeerRole.class, Object.class);
        Method restartTimer = raft.getClass()
                .getDeclaredMethod(
                        "changeToFollower",
                        long.class,
                        boolean.class,
                        boolean.class,
                        Object.class,
                        AtomicBoolean.class);
        lifeCycle.setAccessible(true);
        setRole.setAccessible(true);
        restartTimer.setAccessible(true);

        setRole.invoke(raft, RaftPeerRole.FOLLOWER, REASON);
        ((LifeCycle) lifeCycle.get(raft)).compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING);
        restartTimer.invoke(raft, raft.getInfo().getCurrentTerm(), true, false, REASON, new AtomicBoolean());
    }
}
