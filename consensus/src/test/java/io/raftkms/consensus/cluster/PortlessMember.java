package io.raftkms.consensus.cluster;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.DivisionWatch;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.GroupRecord;
import io.raftkms.consensus.ratis.KnownGroups;
import io.raftkms.consensus.ratis.LedgerStateMachine;
import io.raftkms.consensus.ratis.MemberThreads;
import io.raftkms.consensus.ratis.RatisProperties;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.ratis.StorageStart;
import io.raftkms.consensus.ratis.StoredMarks;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.MemberStore;
import io.raftkms.consensus.storage.StartChecks;
import io.raftkms.consensus.storage.VoteDirectoryFsync;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.NullMarked;

/**
 * A member with the product's start checks, settings, state machine and files, whose calls to other members stay in
 * memory. It is much cheaper to start than a complete member. Its transport repeats the steps of {@code RaftGate} and
 * {@code DurableVoteRpc} that concern files.
 */
@NullMarked
public final class PortlessMember implements SweptMember {
    private static final ExecutorService CALLS = Executors.newCachedThreadPool();
    private static final String FACTORY = "portless.factory";

    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final Object turn = new Object();
    private final Map<String, ? extends SweptMember> others;
    private final MemberStore store;
    private final VoteDirectoryFsync votes;
    private final GroupRecord groups;
    private final LedgerStateMachine stateMachine;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final InProcessSubmission submission;
    private volatile boolean stands = true;

    /** @param others the running members by name */
    PortlessMember(
            MemberSettings settings, RatisTuning tuning, FailStop failStop, Map<String, ? extends SweptMember> others)
            throws IOException, MemberFaultException {
        this.others = others;
        GroupLayout layout = GroupLayout.of(settings);
        RaftPeerId self = GroupLayout.peerId(settings.self());
        MemberThreads threads = new MemberThreads(settings.self(), failStop);
        Consumer<String> closed = how -> failStop.halt(MessageCode.RAFT_CLOSED, how, null);
        store = open(settings, timer, failStop);
        store.dropTornTail();
        votes = store.voteDirectory(this::haltForVoteFile, threads::otherElectionWrites);
        groups = new GroupRecord(store.groupFile(), store.installation(), new KnownGroups(), failStop);
        LedgerStateMachine.KnownLeader leaders = (leader, term) -> {
            if (leader.equals(self)) {
                votes.forceOwnVote(term, leader.toString());
            } else {
                votes.forceTerm(term);
            }
        };
        stateMachine = new LedgerStateMachine(
                new StoredMarks(store),
                failStop,
                groups,
                leaders,
                () -> {},
                CALLS,
                () -> {},
                AppliedObserver.NONE,
                closed);
        RaftProperties properties = RatisProperties.of(settings, layout.self(), tuning);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                properties, RaftServerConfigKeys.Rpc.timeoutMax(properties));
        RaftConfigKeys.Rpc.setType(properties, new InMemory());
        Parameters parameters = new Parameters();
        parameters.put(FACTORY, new Transport(), Transport.class);
        server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(layout.group(false))
                .setOption(StorageStart.prepare(properties, layout.directory()))
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachine(stateMachine)
                .setThreadGroup(threads)
                .build();
        server.start();
        division = server.getDivision(layout.groupId());
        submission = new InProcessSubmission(server, division, stateMachine, List.of(), CALLS, Duration.ofSeconds(2));
        DivisionWatch watch = new DivisionWatch(
                server,
                division,
                stateMachine.durableLog(),
                threads::isElectionRunning,
                () -> false,
                closed,
                failStop,
                System::nanoTime);
        for (Runnable task : List.<Runnable>of(watch, submission::expireOverdue, votes::force)) {
            timer.scheduleWithFixedDelay(task, 1, 1, TimeUnit.SECONDS);
        }
    }

    private void haltForVoteFile(MessageCode fault, String detail, Throwable cause) {
        stateMachine.haltForVoteFile(fault, detail, cause);
    }

    static MemberStore open(MemberSettings settings, ScheduledExecutorService timer, FailStop failStop)
            throws MemberFaultException {
        return new StartChecks(
                        new DataDirectory(settings.dataDirectory()),
                        settings.clusterId(),
                        settings.self(),
                        GroupLayout.of(settings).directoryName(),
                        RatisProperties.MAX_RECORD.getSizeInt(),
                        new Random(),
                        timer,
                        failStop)
                .run();
    }

    @Override
    public void stand(boolean now) {
        stands = now;
    }

    @Override
    public boolean leads() {
        return division.getInfo().isLeaderReady() && stateMachine.hasReplayed();
    }

    @Override
    public CompletableFuture<Submission> submit(Command command) {
        return submission.submit(command);
    }

    @Override
    public Optional<LedgerState> ledger() {
        return stateMachine.hasReplayed() ? Optional.of(stateMachine.ledger()) : Optional.empty();
    }

    @Override
    public RaftLog log() {
        return division.getRaftLog();
    }

    @Override
    public void close() {
        RatisClusterMember.OpenResources resources = new RatisClusterMember.OpenResources();
        resources.add(timer::shutdownNow);
        resources.add(store);
        resources.add(server);
        resources.close();
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        synchronized (turn) {
            RequestVoteReplyProto reply = server.requestVote(request);
            if (reply.getServerReply().getSuccess()) {
                requireDurable(request);
            }
            return reply;
        }
    }

    private void requireDurable(RequestVoteRequestProto vote) throws IOException {
        if (!vote.getPreVote()
                && !votes.forceVote(
                        vote.getCandidateTerm(),
                        vote.getServerRequest().getRequestorId().toStringUtf8())) {
            throw new IOException("the vote is not durable");
        }
    }

    private AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
        CompletableFuture<AppendEntriesReplyProto> reply;
        synchronized (turn) {
            reply = server.appendEntriesAsync(request);
        }
        return reply.join();
    }

    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        synchronized (turn) {
            if (request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
                throw new IOException("the term is outdated");
            }
            groups.arriving(request);
            AtomicReference<InstallSnapshotReplyProto> reply = new AtomicReference<>();
            groups.deliver(request, () -> reply.set(server.installSnapshot(request)));
            return Objects.requireNonNull(reply.get());
        }
    }

    /** Ratis creates this class by its name. */
    public static final class InMemory implements RpcType {
        @Override
        public String name() {
            return InMemory.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return parameters.getNonNull(FACTORY, Transport.class);
        }
    }

    private final class Transport implements ServerFactory, RaftServerRpc {
        /** Uses another thread, because an interrupt of the caller would close the files of the called member. */
        private <R> R call(RaftRpcRequestProto request, CheckedFunction<PortlessMember, R, IOException> method)
                throws IOException {
            if (!(others.get(MemberId.parse(request.getReplyId().toStringUtf8()).name())
                    instanceof PortlessMember other)) {
                throw new IOException("unreachable");
            }
            try {
                return CALLS.submit(() -> method.apply(other)).get(3, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }

        /** Ratis's own appender repeats a failed call at once. */
        @Override
        public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            if (!stands) {
                throw new IOException("this member does not stand");
            }
            requireDurable(request);
            return call(request.getServerRequest(), other -> other.vote(request));
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            return call(request.getServerRequest(), other -> other.append(request));
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            return call(request.getServerRequest(), other -> other.install(request));
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
                throws IOException {
            return call(request.getServerRequest(), other -> other.server.startLeaderElection(request));
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer owner) {
            return this;
        }

        @Override
        public RpcType getRpcType() {
            return new InMemory();
        }

        @Override
        public InetSocketAddress getInetSocketAddress() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {}

        @Override
        public void start() {}

        @Override
        public void close() {}
    }
}
