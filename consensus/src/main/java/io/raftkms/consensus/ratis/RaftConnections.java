package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ratis.DurableVoteRpc.DurableVoteServices;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Raft's connections to all other members open, so that an election and the first entry after it need not wait
 * for a name lookup, TCP or TLS. By default, gRPC connects only when a call needs it, closes connections after half an
 * hour without use, waits up to two minutes before it retries an unreachable member, and does not detect a host that
 * stops responding (decision 0060). Also knows which members answer calls on these connections.
 */
public final class RaftConnections {
    private static final Logger LOG = LoggerFactory.getLogger(RaftConnections.class);

    /** How often {@link #connect} must be called. An unreachable member is not retried more often than this. */
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** How often {@link #probe} must be called; the same interval as for the channels to the peer port. */
    public static final Duration PROBE = Duration.ofSeconds(10);

    private static final String NO_ANSWER = "does not answer";

    private final RaftServer.Division division;
    private final PeerChannels channels;
    private final Set<RaftPeerId> silent = ConcurrentHashMap.newKeySet();
    private final Set<RaftPeerId> callable = ConcurrentHashMap.newKeySet();

    public RaftConnections(RaftServer server, RaftServer.Division division) {
        this.division = division;
        this.channels = new PeerChannels(DurableVoteServices.within(server));
    }

    /**
     * Opens missing connections. Does not block. Does nothing while there is no leader, to leave the processor to the
     * election, which opens the connections that it needs.
     */
    public void connect() {
        if (division.getInfo().getLeaderId() == null) {
            return;
        }
        for (RaftPeer member : others()) {
            List<ManagedChannel> opened = channelsTo(member);
            for (ManagedChannel channel : opened) {
                if (channel.getState(true) != ConnectivityState.READY) {
                    followAttempt(member, opened, channel);
                }
            }
            confirm(member, opened);
        }
    }

    /**
     * Whether the member has answered a call on each of Raft's channels to it, and none of them has failed since. A
     * refused connection shows within {@link #CHECK_INTERVAL}, and a silent one at the next {@link #probe}.
     */
    public boolean canCall(MemberId other) {
        return callable.contains(GroupLayout.peerId(other));
    }

    private void confirm(RaftPeer member, List<ManagedChannel> opened) {
        if (!callable.contains(member.getId()) && areReady(opened)) {
            CompletableFuture<Void> unused = ask(opened, answerLimit()).thenAccept(outcome -> {
                if (outcome == ProbeOutcome.ANSWERED) {
                    callable.add(member.getId());
                }
            });
        }
    }

    /**
     * Makes a failed channel idle. A failed channel fails every call immediately until gRPC's next attempt to connect,
     * whereas an idle one connects for the call. This way a member that has just come back gets the next Raft vote
     * request.
     */
    private void followAttempt(RaftPeer member, List<ManagedChannel> opened, ManagedChannel channel) {
        ConnectivityState state = channel.getState(false);
        switch (state) {
            case TRANSIENT_FAILURE -> {
                callable.remove(member.getId());
                channel.enterIdle();
            }
            case READY -> confirm(member, opened);
            case CONNECTING -> channel.notifyWhenStateChanged(state, () -> followAttempt(member, opened, channel));
            case IDLE, SHUTDOWN -> {}
        }
    }

    /**
     * Makes all further calls to a member over new connections, with new handshakes. Calls in progress continue. Does
     * not block.
     */
    public void reconnect(MemberId other) {
        others().stream()
                .filter(member -> member.getId().equals(GroupLayout.peerId(other)))
                .flatMap(member -> channelsTo(member).stream())
                .forEach(channel -> {
                    channel.enterIdle();
                    channel.getState(true);
                });
    }

    /**
     * Replaces connections to a host that does not answer. Its address may have changed, and TCP alone would keep
     * trying the old one for a quarter of an hour. Does not block.
     */
    public void probe() {
        probe(answerLimit());
    }

    public void probe(Duration silence) {
        for (RaftPeer member : others()) {
            List<ManagedChannel> probed = channelsTo(member);
            ask(probed, silence)
                    // Ask twice: after a process was suspended, its deadlines expire before it reads the answers that
                    // arrived in time.
                    .thenCompose(once -> once == ProbeOutcome.SILENT
                            ? ask(probed, silence)
                            : CompletableFuture.completedFuture(once))
                    .thenAccept(outcome -> record(member, probed, outcome));
        }
    }

    private void record(RaftPeer member, List<ManagedChannel> probed, ProbeOutcome outcome) {
        switch (outcome) {
            case ANSWERED -> {
                callable.add(member.getId());
                silent.remove(member.getId());
            }
            case FAILED -> callable.remove(member.getId());
            case SILENT -> {
                callable.remove(member.getId());
                reconnectSilent(member, probed);
            }
        }
    }

    private void reconnectSilent(RaftPeer member, List<ManagedChannel> probed) {
        if (channelsTo(member).equals(probed)) {
            if (silent.add(member.getId())) {
                LOG.warn("{} does not answer on its Raft port; reconnecting", member.getId());
            }
            channels.replace(member, probed);
        }
    }

    /** Whether any of this member's connections to another member is open. */
    public boolean isOpen(RaftPeerId other) {
        return others().stream()
                .filter(member -> member.getId().equals(other))
                .flatMap(member -> channelsTo(member).stream())
                .anyMatch(channel -> channel.getState(false) == ConnectivityState.READY);
    }

    /** Whether every other member {@link #isOpen has an open connection}. */
    public boolean areAllOpen() {
        return others().stream().allMatch(member -> isOpen(member.getId()));
    }

    /** Grows with the election timeout, so that overloaded members do not also have to repeat their handshakes. */
    private Duration answerLimit() {
        return FailoverBudget.probeAnswer(ElectionTimeoutMax.get(division.properties()));
    }

    private static boolean areReady(List<ManagedChannel> probed) {
        return probed.stream().allMatch(channel -> channel.getState(false) == ConnectivityState.READY);
    }

    /** The worst outcome among the channels. */
    private static CompletableFuture<ProbeOutcome> ask(List<ManagedChannel> channels, Duration silence) {
        CompletableFuture<ProbeOutcome> all =
                CompletableFuture.completedFuture(channels.isEmpty() ? ProbeOutcome.FAILED : ProbeOutcome.ANSWERED);
        for (ManagedChannel channel : channels) {
            all = all.thenCombine(
                    ConnectionProbe.call(channel, silence),
                    BinaryOperator.<ProbeOutcome>maxBy(Comparator.naturalOrder()));
        }
        return all;
    }

    /**
     * Asks a member whether it would start an election if its leader told it to. Makes Ratis's call for starting an
     * election, but sends no request message. {@link RaftGate.CandidacyInterceptor} decides from the headers alone, and
     * gRPC ends a call without a request before Ratis sees it. The call therefore has no side effects.
     *
     * @return why the member would not start an election; empty if it would. Completes on a gRPC thread
     */
    public CompletableFuture<Optional<String>> whyNoCandidate(MemberId other, Duration limit) {
        Optional<ManagedChannel> channel = others().stream()
                .filter(member -> member.getId().equals(GroupLayout.peerId(other)))
                .flatMap(member -> channelsTo(member).stream())
                .findFirst();
        if (channel.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.of(NO_ANSWER));
        }
        CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
        ClientCall<StartLeaderElectionRequestProto, StartLeaderElectionReplyProto> call = channel.get()
                .newCall(
                        RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.complete(
                                switch (status.getCode()) {
                                    case FAILED_PRECONDITION -> Optional.of("does not stand for election");
                                    case UNAVAILABLE, DEADLINE_EXCEEDED -> Optional.of(NO_ANSWER);
                                    default -> Optional.empty();
                                });
                    }
                },
                new Metadata());
        call.request(1);
        call.halfClose();
        return answer;
    }

    /** Empty while Raft is being closed. */
    public List<ManagedChannel> channelsTo(RaftPeer member) {
        try {
            return channels.to(member);
        } catch (IOException e) {
            LOG.debug("no connection to {}: {}", member.getId(), e.getMessage());
            return List.of();
        }
    }

    /** All other members, including listeners, because they may become voters. */
    public Set<RaftPeer> others() {
        RaftConfiguration group = division.getRaftConf();
        Set<RaftPeer> others = new HashSet<>(group.getAllPeers());
        others.addAll(group.getAllPeers(RaftPeerRole.LISTENER));
        others.removeIf(member -> member.getId().equals(division.getId()));
        return others;
    }

    /**
     * The gRPC channels of Ratis to the other members: one for entries and Raft votes, one for heartbeats. Ratis has no
     * API for the channels or their settings, so this class finds them by type in the fields of Ratis's client.
     */
    public static final class PeerChannels {
        private final GrpcServicesImpl services;

        /** @param services the gRPC services of Ratis itself */
        public PeerChannels(GrpcServices services) {
            this.services = (GrpcServicesImpl) services;
        }

        /**
         * Returns the channels to a member, and creates them if necessary. They connect only on request.
         *
         * @throws IOException while Raft is closing
         */
        public List<ManagedChannel> to(RaftPeer member) throws IOException {
            PeerProxyMap<? extends Closeable> clients = services.getProxies();
            Closeable client = clients.computeIfAbsent(member).get();
            List<ManagedChannel> channels = new ArrayList<>();
            for (Field field : client.getClass().getDeclaredFields()) {
                if (field.getType() == ManagedChannel.class) {
                    channels.add(read(field, client));
                }
            }
            if (channels.isEmpty()) {
                throw new IllegalStateException(client.getClass() + " has no ManagedChannel fields");
            }
            return channels;
        }

        private static ManagedChannel read(Field field, Object client) {
            try {
                field.setAccessible(true);
                return (ManagedChannel) field.get(client);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }

        /**
         * Closes the channels and all calls on them. Ratis creates new ones with new connections when it next needs
         * them. Blocks for a moment.
         */
        public void replace(RaftPeer member, List<ManagedChannel> channels) {
            channels.forEach(ManagedChannel::shutdownNow);
            services.handleException(member.getId(), new TimeoutIOException("no answer from " + member.getId()), true);
        }
    }

    /** How a probe ended, from best to worst. */
    enum ProbeOutcome {
        ANSWERED,
        /** The call was refused, or gRPC knows that the connection has failed. */
        FAILED,
        /** There was no reply within the limit. */
        SILENT
    }

    /**
     * Checks whether the other end of a gRPC channel accepts Raft calls. Makes a call without a request, which
     * {@link CallerInterceptor} checks, and which gRPC then ends before Ratis sees it. The call takes no lock. It also prevents gRPC from closing an idle connection.
     */
    static final class ConnectionProbe {
        private ConnectionProbe() {}

        /** Makes one such call. */
        static CompletableFuture<ProbeOutcome> call(Channel channel, Duration limit) {
            CompletableFuture<ProbeOutcome> answered = new CompletableFuture<>();
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS);
            var call = channel.newCall(RaftServerProtocolServiceGrpc.getReadIndexMethod(), options);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            answered.complete(
                                    switch (status.getCode()) {
                                        // The server misses the request. A failure at this end has a cause.
                                        case INTERNAL ->
                                            status.getCause() == null ? ProbeOutcome.ANSWERED : ProbeOutcome.FAILED;
                                        case DEADLINE_EXCEEDED -> ProbeOutcome.SILENT;
                                        default -> ProbeOutcome.FAILED;
                                    });
                        }
                    },
                    LeaderVersionCheck.headers());
            call.request(1);
            call.halfClose();
            return answered;
        }
    }
}
