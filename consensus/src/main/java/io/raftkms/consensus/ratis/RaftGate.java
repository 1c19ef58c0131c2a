package io.raftkms.consensus.ratis;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.tls.MemberTls;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.DefaultEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalAddress;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalServerChannel;
import org.apache.ratis.util.NettyUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Raft port and the checks that every message passes before it reaches Ratis. The port accepts only Raft's own
/// messages, and only from members. With Ratis's client and admin services, any holder of a certificate could write to
/// the log or change the membership. Those services are never exposed; their functions are used only inside this
/// process. Ratis requires a server for each of them, so it gets servers without services, on addresses that exist only
/// inside this JVM.
///
/// The checks run in this order, which safety depends on:
///
/// | Check                    | Allows                                                      |
/// |--------------------------|-------------------------------------------------------------|
/// | [DurableVoteRpc]         | a Raft vote in a reply, once it is durable                  |
/// | [FsyncedReplies]         | an acknowledgement in a reply, once its entries are fsynced |
/// | [ReplyingStart]          | every reply, with the id of this start                      |
/// | [CallerInterceptor]      | calls from members                                          |
/// | [RevokedInterceptor]     | messages while the caller's certificate is not revoked      |
/// | [AddresseeInterceptor]   | messages from the caller itself to this member              |
/// | [LeaderVersionCheck]     | messages, unless the caller is below the upgrade floor      |
/// | [CandidacyInterceptor]   | a request to stand for election, if this member stands      |
/// | [PreVoteInterceptor]     | pre-votes, unless another candidate is in its grace period  |
/// | [OneAtATimeInterceptor]  | everything, one change of log or vote at a time             |
/// | [ListenerTimer]          | entries, once a listener's timer has ended                  |
/// | [JoiningVoter]           | everything, once a joining member can vote                  |
/// | [GroupInterceptor]       | snapshots, unless their membership is outdated              |
/// | [CommitBoundInterceptor] | everything, with a commit index that the message covers     |
///
/// | Check                    | Reason for its place in the order                                  |
/// |--------------------------|--------------------------------------------------------------------|
/// | [DurableVoteRpc]         | outermost: no reply can bypass it                                  |
/// | [FsyncedReplies]         | must see every later check that ends the call                      |
/// | [ReplyingStart]          | needs nothing                                                      |
/// | [CallerInterceptor]      | identifies the caller for all later checks                         |
/// | [RevokedInterceptor]     | needs the caller                                                   |
/// | [AddresseeInterceptor]   | needs the caller; later checks trust the sender named in a message |
/// | [LeaderVersionCheck]     | needs the caller                                                   |
/// | [CandidacyInterceptor]   | needs no lock                                                      |
/// | [PreVoteInterceptor]     | needs no lock                                                      |
/// | [OneAtATimeInterceptor]  | holds the lock for the remaining checks                            |
/// | [ListenerTimer]          | the role must not change afterward                                 |
/// | [JoiningVoter]           | no entry may change the membership meanwhile                       |
/// | [GroupInterceptor]       | nothing may change between its check and the delivery              |
/// | [CommitBoundInterceptor] | innermost: Ratis receives its output                               |
public final class RaftGate implements GrpcServices.Customizer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftGate.class);
    /** Two threads, so that a heartbeat rarely has to wait behind entries. */
    private static final int CONNECTION_THREADS = 2;

    private static final Duration FSYNC_CHECKED_EVERY = Duration.ofMillis(2);

    private static final String APPEND_ENTRIES =
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();

    private final MemberTls tls;
    private final Silence silence;
    private final ListenerTimer listenerTimer;
    private final JoiningVoter joiningVoter;
    /** The checks, in the order in which they run. */
    private final List<ServerInterceptor> checks;

    private final EventLoopGroup connections;
    private final EventLoopGroup unusedEndpoints =
            new DefaultEventLoopGroup(1, DaemonThreads.named("raft-closed-endpoint"));

    public RaftGate(
            MemberSettings.Member own,
            String startId,
            BooleanSupplier stands,
            Roster roster,
            MemberTls tls,
            KnownGroups groups,
            GroupRecord groupRecord,
            DurableLog durable,
            MemberThreads threads,
            VoteGracePeriod patience,
            Silence silence,
            Function<MemberId, CompletableFuture<byte[]>> askFacts) {
        MemberId self = own.id();
        this.joiningVoter = new JoiningVoter(own);
        this.tls = tls;
        this.silence = silence;
        this.listenerTimer = new ListenerTimer(threads);
        this.checks = List.of(
                new FsyncedReplies(durable::index, this::runLater),
                new ReplyingStart(startId),
                new CallerInterceptor(roster, tls::isRevoked),
                new RevokedInterceptor(
                        shown -> tls.isRevoked(shown) || tls.trust().isOfRemovedMember(shown)),
                new AddresseeInterceptor(self),
                new LeaderVersionCheck(askFacts, () -> roster.isJoining(self)),
                new CandidacyInterceptor(stands),
                new PreVoteInterceptor(patience),
                new OneAtATimeInterceptor(),
                listenerTimer,
                joiningVoter,
                new GroupInterceptor(
                        groups,
                        groupRecord::arriving,
                        (message, delivery) -> groupRecord.deliver(message, delivery::run)),
                new CommitBoundInterceptor());
        this.connections = NettyUtils.newEventLoopGroup("raft-port-" + self.name(), CONNECTION_THREADS, true);
    }

    /** Called once Raft is running. Entries that arrive earlier wait for this. */
    public void raftStarted(RaftServer.Division division) {
        listenerTimer.raftStarted(division);
        joiningVoter.raftStarted(division);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task fails only if its call has ended.
    private void runLater(Runnable task) {
        connections.schedule(task, FSYNC_CHECKED_EVERY.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        if (types.equals(EnumSet.of(GrpcServices.Type.SERVER))) {
            SilentConnection.onEach(PortBinding.withCallLimits(builder), connections, silence)
                    .callExecutor(RaftGate::executor);
            try {
                builder.sslContext(tls.forPort());
            } catch (SSLException e) {
                throw new IllegalStateException("This Java runtime cannot use the TLS certificates or key.", e);
            }
            // gRPC runs interceptors in the reverse order of their registration.
            for (int last = checks.size() - 1; last >= 0; last--) {
                builder.intercept(checks.get(last));
            }
            return builder;
        }
        if (types.contains(GrpcServices.Type.SERVER)) {
            throw new IllegalStateException("Ratis would answer clients on the Raft port: " + types);
        }
        return NettyServerBuilder.forAddress(new LocalAddress("raftkms-" + UUID.randomUUID()))
                .channelType(LocalServerChannel.class)
                .bossEventLoopGroup(unusedEndpoints)
                .workerEventLoopGroup(unusedEndpoints);
    }

    /**
     * Entries and heartbeats are handled on the thread that reads them from the network, which saves two thread
     * switches. This thread must not serve the connections over which this member calls others, because a leader that
     * steps down waits for them. All other calls wait for the disk and are handled on gRPC's own threads.
     */
    private static <Q, R> Executor executor(ServerCall<Q, R> call, Metadata headers) {
        String method = call.getMethodDescriptor().getFullMethodName();
        return method.equals(APPEND_ENTRIES) ? DaemonThreads::runHere : null;
    }

    @Override
    public void close() {
        connections.shutdownGracefully();
        unusedEndpoints.shutdownGracefully();
    }

    /**
     * Ends calls whose certificate is revoked, or whose member is removed, after they began. A leader sends its entries and heartbeats in calls that
     * last as long as it leads, and {@link CallerInterceptor} checks only the beginning of a call.
     */
    static final class RevokedInterceptor extends MessageCheck {
        private final Predicate<X509Certificate> revoked;

        RevokedInterceptor(Predicate<X509Certificate> revoked) {
            this.revoked = revoked;
        }

        @Override
        Optional<Status> refusal(Object message) {
            return revoked.test(CallerInterceptor.CERTIFICATE.get())
                    ? Optional.of(CallerInterceptor.refusal(CallerInterceptor.CALLER.get()))
                    : Optional.empty();
        }
    }

    /**
     * Delivers a Raft message only if its sender is the member in the connection's certificate and its addressee is
     * this member. Ratis counts an acknowledgement for the member that it intended to ask, no matter which member
     * answered. With a wrong address in one member's configuration, a single disk could count twice toward a majority.
     */
    static final class AddresseeInterceptor extends MessageCheck {
        private final ByteString self;

        AddresseeInterceptor(MemberId self) {
            this.self = ByteString.copyFromUtf8(self.toString());
        }

        @Override
        Optional<Status> refusal(Object message) {
            RaftRpcRequestProto envelope = envelope(message);
            ByteString caller =
                    ByteString.copyFromUtf8(CallerInterceptor.CALLER.get().toString());
            return envelope.getRequestorId().equals(caller)
                            && envelope.getReplyId().equals(self)
                    ? Optional.empty()
                    : Optional.of(Status.PERMISSION_DENIED.withDescription(
                            "the message's sender is not the caller, or the message is addressed to a different"
                                    + " member"));
        }

        /** Returns an empty envelope for a message that Raft does not send, so that the message is refused. */
        private static RaftRpcRequestProto envelope(Object message) {
            return switch (message) {
                case AppendEntriesRequestProto append -> append.getServerRequest();
                case RequestVoteRequestProto vote -> vote.getServerRequest();
                case InstallSnapshotRequestProto install -> install.getServerRequest();
                case StartLeaderElectionRequestProto election -> election.getServerRequest();
                case ReadIndexRequestProto read -> read.getServerRequest();
                default -> RaftRpcRequestProto.getDefaultInstance();
            };
        }
    }

    /**
     * While this member does not stand for election, refuses a leader's request to start an election immediately. Such
     * an election would raise the term, and this member could not win it.
     */
    static final class CandidacyInterceptor implements ServerInterceptor {
        private static final String STAND =
                RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod().getFullMethodName();

        private final BooleanSupplier stands;

        CandidacyInterceptor(BooleanSupplier stands) {
            this.stands = stands;
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            if (stands.getAsBoolean()
                    || !call.getMethodDescriptor().getFullMethodName().equals(STAND)) {
                return next.startCall(call, headers);
            }
            call.close(Status.FAILED_PRECONDITION.withDescription("does not stand for election"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    /**
     * Refuses pre-vote requests while {@link VoteGracePeriod} gives another candidate time to become leader. Real vote
     * requests pass.
     */
    static final class PreVoteInterceptor extends MessageCheck {
        private final VoteGracePeriod patience;

        PreVoteInterceptor(VoteGracePeriod patience) {
            this.patience = patience;
        }

        @Override
        Optional<Status> refusal(Object message) {
            if (!(message instanceof RequestVoteRequestProto request)) {
                return Optional.empty();
            }
            RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
            if (!request.getPreVote()) {
                patience.voted(candidate, request.getCandidateTerm());
                return Optional.empty();
            }
            return patience.allows(candidate)
                    ? Optional.empty()
                    : Optional.of(Status.FAILED_PRECONDITION.withDescription(
                            "waiting for another candidate to finish its election"));
        }
    }

    /**
     * Delivers entries, snapshots, Raft vote requests and requests to stand for election one at a time. Ratis checks
     * the term of an append under its monitor, but inserts the entries after leaving it. If this member votes in
     * between, it promises the new leader a log without those entries, and then still acknowledges them to the old
     * leader (decision 0020).
     *
     * <p>Entries are inserted on the delivering thread, because {@link RatisProperties} turns composed appends off. The
     * wait for the disk happens elsewhere. Heartbeats insert nothing and are delivered without the lock.
     */
    static final class OneAtATimeInterceptor implements ServerInterceptor {
        /** Calls with a single message. gRPC passes them to the service only when the caller has finished sending. */
        static final Set<String> ELECTIONS = Set.of(
                RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName(),
                RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod().getFullMethodName());

        private final ReentrantLock turn = new ReentrantLock(true);

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            boolean election = ELECTIONS.contains(call.getMethodDescriptor().getFullMethodName());
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onMessage(Q message) {
                    if (changesTheLog(message)) {
                        inTurn(() -> super.onMessage(message));
                    } else {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (election) {
                        inTurn(super::onHalfClose);
                    } else {
                        super.onHalfClose();
                    }
                }
            };
        }

        private static boolean changesTheLog(Object message) {
            return message instanceof InstallSnapshotRequestProto
                    || (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0);
        }

        private void inTurn(Runnable delivery) {
            turn.lock();
            try {
                delivery.run();
            } finally {
                turn.unlock();
            }
        }
    }

    /**
     * Stops the election timer of a listener before entries are delivered to it. If an entry makes the listener a
     * voter, Ratis 3.3 waits, while holding its monitor, for the timer thread to end. That thread may be waiting for
     * the same monitor, which would be a deadlock. A listener does not need the timer, and a new voter gets a new one
     * (decision 0020).
     *
     * <p>Runs under the lock of {@link OneAtATimeInterceptor}. Only entries can cause this deadlock.
     */
    static final class ListenerTimer extends MessageCheck {
        /** The longest wait for Raft to start and for the timer thread to end; both normally happen immediately. */
        private static final Duration LIMIT = Duration.ofSeconds(10);

        private final MemberThreads threads;
        private final CompletableFuture<RaftServer.Division> division = new CompletableFuture<>();
        private final RepeatedFailures timeouts = new RepeatedFailures();

        ListenerTimer(MemberThreads threads) {
            this.threads = threads;
        }

        void raftStarted(RaftServer.Division now) {
            division.complete(now);
        }

        @Override
        Optional<Status> refusal(Object message) {
            if (!(message instanceof AppendEntriesRequestProto append) || append.getEntriesCount() == 0 || end()) {
                return Optional.empty();
            }
            // Raft starts once, and a member is a listener once, so this failure never begins again.
            if (timeouts.isNew(this, "timeout")) {
                LOG.warn("rejected log entries: timed out waiting for Raft to start or for this listener's election "
                        + "timer to stop");
            }
            return Optional.of(Status.UNAVAILABLE.withDescription("not ready for log entries yet"));
        }

        /**
         * Stops the timer if this member is a listener, and returns when it has ended.
         *
         * @return false if the timer did not end in time
         */
        boolean end() {
            try {
                RaftServer.Division raft = division.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
                if (!isListener(raft)) {
                    // A voter never becomes a listener again, so this check needs no monitor.
                    return true;
                }
                List<Thread> timers = interrupted(raft);
                for (Thread timer : timers) {
                    timer.join(LIMIT.toMillis());
                }
                return timers.stream().noneMatch(Thread::isAlive);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return false;
            } catch (ExecutionException | TimeoutException _) {
                return false;
            }
        }

        private static boolean isListener(RaftServer.Division raft) {
            return raft.getInfo().getCurrentRole() == RaftPeerRole.LISTENER;
        }

        /**
         * Interrupts the timers if this member is a listener. Holds Ratis's monitor, so the role cannot change in
         * between.
         */
        private List<Thread> interrupted(RaftServer.Division raft) {
            synchronized (raft) {
                List<Thread> timers = isListener(raft) ? threads.timers() : List.of();
                timers.forEach(Thread::interrupt);
                return timers;
            }
        }
    }

    /**
     * Ends a call that would replace this member's membership with an older one, before Ratis gets the message; {@link
     * KnownGroups} has the exact rules. Runs under the lock of {@link OneAtATimeInterceptor}, so that nothing changes
     * between check and delivery. If the sender is still the leader, it calls again.
     */
    static final class GroupInterceptor extends MessageCheck {
        private final KnownGroups groups;
        private final Consumer<InstallSnapshotRequestProto> beforeInstallation;
        private final BiConsumer<InstallSnapshotRequestProto, Runnable> snapshotDelivery;
        private final RepeatedFailures rejections = new RepeatedFailures();

        /** @param snapshotDelivery runs the delivery of each snapshot message; see {@link GroupRecord#deliver} */
        GroupInterceptor(
                KnownGroups groups,
                Consumer<InstallSnapshotRequestProto> beforeInstallation,
                BiConsumer<InstallSnapshotRequestProto, Runnable> snapshotDelivery) {
            this.groups = groups;
            this.beforeInstallation = beforeInstallation;
            this.snapshotDelivery = snapshotDelivery;
        }

        @Override
        Optional<Status> refusal(Object message) {
            if (!(message instanceof InstallSnapshotRequestProto install)) {
                return Optional.empty();
            }
            if (groups.mayInstall(install)) {
                rejections.end(this);
                return Optional.empty();
            }
            if (rejections.isNew(this, "term " + install.getLeaderTerm())) {
                LOG.warn(
                        "rejected a snapshot of term {} with the membership from log entry {}: the term or "
                                + "the membership is outdated",
                        install.getLeaderTerm(),
                        install.getLastRaftConfigurationLogEntryProto().getIndex());
            }
            return Optional.of(
                    Status.FAILED_PRECONDITION.withDescription("the snapshot's term or membership is outdated"));
        }

        @Override
        void deliver(Object message, Runnable delivery) {
            switch (message) {
                case AppendEntriesRequestProto append -> {
                    groups.sent(append.getEntriesList());
                    delivery.run();
                    groups.restoreDropped(append);
                }
                case InstallSnapshotRequestProto install -> {
                    if (install.getSnapshotChunk().getDone()) {
                        beforeInstallation.accept(install);
                    }
                    snapshotDelivery.accept(install, delivery);
                }
                default -> delivery.run();
            }
        }
    }

    /**
     * Prevents a message from committing an entry that it neither contains nor refers to. A follower may commit the
     * entries in a message and everything up to the previous entry that the message names, because the leader has the
     * same entries up to that point. If a message names no previous entry, Ratis commits one entry too many. A
     * heartbeat that arrives before the leader's first entry then commits the first entry of a deposed leader. That
     * entry can never be replaced, and the member accepts no further entries (decision 0020).
     */
    static final class CommitBoundInterceptor implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                @SuppressWarnings("unchecked") // The type of the message stays the same.
                public void onMessage(Q message) {
                    super.onMessage(
                            message instanceof AppendEntriesRequestProto append
                                    ? (Q) withBoundedCommit(append)
                                    : message);
                }
            };
        }

        /** Returns the message, with a lower commit index if necessary. The first entry of a log has index 0. */
        static AppendEntriesRequestProto withBoundedCommit(AppendEntriesRequestProto append) {
            long last = append.getEntriesCount() - 1L;
            if (append.hasPreviousLog() || append.getLeaderCommit() <= last) {
                return append;
            }
            return append.toBuilder().setLeaderCommit(last).build();
        }
    }

    /** Checks each message of a call before passing it on. The first refused message ends the call. */
    abstract static class MessageCheck implements ServerInterceptor {
        /** The status with which this message ends the call; empty if the message may be delivered. */
        abstract Optional<Status> refusal(Object message);

        void deliver(Object message, Runnable delivery) {
            delivery.run();
        }

        @Override
        public final <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                private boolean ended;

                @Override
                public void onMessage(Q message) {
                    if (ended) {
                        return;
                    }
                    Optional<Status> refusal = refusal(message);
                    if (refusal.isEmpty()) {
                        deliver(message, () -> super.onMessage(message));
                    } else {
                        ended = true;
                        call.close(refusal.get(), new Metadata());
                    }
                }

                /**
                 * Not passed on after a refusal, because the service would try to end a call that has already ended.
                 */
                @Override
                public void onHalfClose() {
                    if (!ended) {
                        super.onHalfClose();
                    }
                }
            };
        }
    }
}
