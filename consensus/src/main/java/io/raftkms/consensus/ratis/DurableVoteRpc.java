package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.ratis.RaftConnections.PeerChannels;
import io.raftkms.consensus.storage.VoteDirectoryFsync;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Ratis's gRPC transport, extended so that no Raft vote is sent before {@link VoteDirectoryFsync} has made it durable.
 * This applies to the answer to a candidate, and to a candidate's own request, which implies its vote for itself.
 *
 * <p>Ratis creates an instance from the class name in {@code raft.rpc.type}, so the constructor must be public. Use
 * {@link #install} instead.
 */
public final class DurableVoteRpc implements RpcType {
    private static final String PARTS = DurableVoteRpc.class.getName() + ".parts";

    /** Called by Ratis. */
    public DurableVoteRpc() {}

    public static void install(RaftProperties properties, Parameters parameters, ElectionParts parts) {
        parameters.put(PARTS, parts, ElectionParts.class);
        RaftConfigKeys.Rpc.setType(properties, new DurableVoteRpc());
    }

    /** The class name, by which Ratis finds custom transports. */
    @Override
    public String name() {
        return DurableVoteRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new DurableVoteFactory(parameters, parameters.getNonNull(PARTS, ElectionParts.class));
    }

    /** Builds Ratis's own gRPC services, wrapped in {@link DurableVoteServices}, and our log appenders. */
    static final class DurableVoteFactory extends GrpcFactory {
        private final ElectionParts parts;

        DurableVoteFactory(Parameters parameters, ElectionParts parts) {
            super(intercepted(parameters, parts.force()));
            this.parts = parts;
        }

        private static Parameters intercepted(Parameters parameters, VoteDirectoryFsync force) {
            GrpcServices.Customizer inner = GrpcConfigKeys.Server.servicesCustomizer(parameters);
            GrpcServices.Customizer own = inner == null ? GrpcServices.Customizer.getDefaultInstance() : inner;
            VoteReplyInterceptor interceptor = new VoteReplyInterceptor(force);
            GrpcConfigKeys.Server.setServicesCustomizer(
                    parameters,
                    (builder, types) -> own.customize(builder, types).intercept(interceptor));
            return parameters;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            return new DurableVoteServices(super.newRaftServerRpc(server), parts, request -> isOpen(server, request));
        }

        /**
         * True while the election of this request is in progress; false once this member leads or the term has ended.
         */
        private static boolean isOpen(RaftServer server, RequestVoteRequestProto request) throws IOException {
            DivisionInfo info = server.getDivision(
                            ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()))
                    .getInfo();
            return !info.isLeader() && info.getCurrentTerm() == request.getCandidateTerm();
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            GrpcServices services = DurableVoteServices.within(server.getRaftServer());
            FollowerAppender appender = new FollowerAppender(
                    server,
                    state,
                    follower,
                    new PeerChannels(services),
                    () -> parts.silence().isOn() || parts.stalled().getAsBoolean());
            parts.appenders().accept(appender);
            return appender;
        }
    }

    /**
     * Wraps Ratis's gRPC services. Requests Raft votes only after this member's own vote is durable, reports who
     * granted a vote, and retries a voter whose connection seems to have failed. Delegates everything else.
     */
    public static final class DurableVoteServices implements GrpcServices {
        private final GrpcServices services;
        private final ElectionParts parts;
        private final CheckedFunction<RequestVoteRequestProto, Boolean, IOException> isOpen;

        /** @param isOpen whether the election of a vote request is still in progress */
        DurableVoteServices(
                GrpcServices services,
                ElectionParts parts,
                CheckedFunction<RequestVoteRequestProto, Boolean, IOException> isOpen) {
            this.services = services;
            this.parts = parts;
            this.isOpen = isOpen;
        }

        /** The wrapped Ratis services of a server that was built with {@link DurableVoteRpc}. */
        public static GrpcServices within(RaftServer server) {
            return ((DurableVoteServices) server.getServerRpc()).services;
        }

        /**
         * Requests a Raft vote. Fails if this member does not stand for election, or if its vote for itself is not
         * durable in the vote file. A pre-vote promises nothing, so it does not need a durable vote.
         *
         * <p>After a failed attempt to connect, gRPC fails all calls immediately until it tries again, which may take
         * up to two minutes. A voter that has come back in the meantime would not get the request. A voter that was
         * unreachable in an earlier election is therefore asked once more over a new connection (decision 0060). Asking
         * a voter twice has the same effect as asking once.
         */
        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            mustStand();
            if (!request.getPreVote()) {
                mustHaveVoted(request);
            }
            RaftPeerId voter = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
            try {
                return asked(voter, request);
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode() != Status.Code.UNAVAILABLE
                        || !parts.away().wasUnreachableBefore(voter)
                        || isOver(request)) {
                    throw failed;
                }
                services.handleException(voter, failed, true);
                mustStand();
                return asked(voter, request);
            }
        }

        /**
         * True if the election has ended. The connection must not be replaced then, because a leader sends its entries
         * over it. Ratis interrupts the threads that request votes when an election ends, before any member leads.
         */
        private boolean isOver(RequestVoteRequestProto request) throws IOException {
            return Thread.currentThread().isInterrupted() || !isOpen.apply(request);
        }

        private RequestVoteReplyProto asked(RaftPeerId voter, RequestVoteRequestProto request) throws IOException {
            RequestVoteReplyProto reply = services.requestVote(request);
            parts.away().markReachable(voter);
            if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
                MemberStart by = new MemberStart(GroupLayout.memberId(voter), ReplyingStart.of(reply.getServerReply()));
                parts.granted().accept(by, request.getCandidateTerm());
            }
            return reply;
        }

        private void mustHaveVoted(RequestVoteRequestProto request) throws IOException {
            String self = request.getServerRequest().getRequestorId().toStringUtf8();
            if (!parts.force().forceVote(request.getCandidateTerm(), self)) {
                throw new IOException("the Raft vote file does not contain this member's vote for itself in term "
                        + request.getCandidateTerm());
            }
            parts.patience().voted(RaftPeerId.valueOf(self), request.getCandidateTerm());
        }

        private void mustNotBeSilent() throws IOException {
            if (parts.silence().isOn()) {
                throw new IOException("this member is silent for a drill");
            }
        }

        private void mustStand() throws IOException {
            mustNotBeSilent();
            if (!parts.stands().getAsBoolean()) {
                throw new IOException("this member does not stand for election");
            }
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            return services.appendEntries(request);
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            return services.installSnapshot(request);
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
                throws IOException {
            mustNotBeSilent();
            return services.startLeaderElection(request);
        }

        @Override
        public RaftServerAsynchronousProtocol async() {
            return services.async();
        }

        @Override
        public void start() throws IOException {
            services.start();
        }

        @Override
        public InetSocketAddress getInetSocketAddress() {
            return services.getInetSocketAddress();
        }

        @Override
        public InetSocketAddress getClientServerAddress() {
            return services.getClientServerAddress();
        }

        @Override
        public InetSocketAddress getAdminServerAddress() {
            return services.getAdminServerAddress();
        }

        @Override
        public void handleException(RaftPeerId serverId, Exception exception, boolean reconnect) {
            services.handleException(serverId, exception, reconnect);
        }

        @Override
        public void notifyNotLeader(RaftGroupId groupId) {
            services.notifyNotLeader(groupId);
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {
            services.addRaftPeers(peers);
        }

        @Override
        public RpcType getRpcType() {
            return services.getRpcType();
        }

        @Override
        public void close() throws IOException {
            services.close();
        }
    }

    /// Sends a Raft vote only after it is durable in the vote file. Ratis writes the vote on the same thread that
    /// sends the answer, after it has waited for this member's own election to end, if there was one.
    ///
    /// | Answer        | It is sent                                                                          |
    /// |---------------|-------------------------------------------------------------------------------------|
    /// | to a pre-vote | at once: it promises nothing                                                        |
    /// | refusal       | after the fsync of the directory, whatever the file contains: it promises nothing   |
    /// | vote          | if the durable file has a vote for that candidate in that term; else the call fails |
    static final class VoteReplyInterceptor implements ServerInterceptor {
        private static final String REQUEST_VOTE =
                RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

        private final VoteDirectoryFsync force;

        VoteReplyInterceptor(VoteDirectoryFsync force) {
            this.force = force;
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            if (!call.getMethodDescriptor().getFullMethodName().equals(REQUEST_VOTE)) {
                return next.startCall(call, headers);
            }
            VoteCall<Q, R> vote = new VoteCall<>(call);
            return new SimpleForwardingServerCallListener<>(next.startCall(vote, headers)) {
                @Override
                public void onMessage(Q message) {
                    vote.asked = (RequestVoteRequestProto) message;
                    super.onMessage(message);
                }
            };
        }

        private final class VoteCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
            private volatile RequestVoteRequestProto asked;

            VoteCall(ServerCall<Q, R> call) {
                super(call);
            }

            @Override
            public void sendMessage(R reply) {
                String candidate = asked.getServerRequest().getRequestorId().toStringUtf8();
                if (asked.getPreVote()) {
                    super.sendMessage(reply);
                    return;
                }
                if (!((RequestVoteReplyProto) reply).getServerReply().getSuccess()) {
                    force.force();
                } else if (!force.forceVote(asked.getCandidateTerm(), candidate)) {
                    throw new IllegalStateException("the Raft vote file does not contain the vote for " + candidate
                            + " in term " + asked.getCandidateTerm());
                }
                super.sendMessage(reply);
            }
        }
    }

    /**
     * The parts that {@link DurableVoteRpc} uses.
     *
     * @param force makes Raft votes durable before they are sent
     * @param stands whether this member may request votes
     * @param granted is notified of every vote that this member receives as a candidate, with its term, before the vote
     *     counts. The vote is durable, because a voter answers only after its fsync. Must return immediately
     * @param away remembers which voters could not be reached
     * @param patience is notified of this member's votes for itself
     * @param silence nothing is sent during a silence
     * @param stalled whether this member, as leader, must send nothing because its disk hangs
     * @param appenders receives each appender that Ratis creates for a leader
     */
    public record ElectionParts(
            VoteDirectoryFsync force,
            BooleanSupplier stands,
            ObjLongConsumer<MemberStart> granted,
            UnreachableVoters away,
            VoteGracePeriod patience,
            Silence silence,
            BooleanSupplier stalled,
            Consumer<FollowerAppender> appenders) {}
}
