package io.raftkms.consensus.peer;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.ratis.CallFailure;
import io.raftkms.consensus.ratis.CallerInterceptor;
import io.raftkms.consensus.ratis.PeerMethods;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.consensus.tls.MemberTrust;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes calls to the other members' peer ports, over one permanent channel to each. */
public final class PeerClients implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerClients.class);
    private static final Duration HANDSHAKE = Duration.ofSeconds(2);
    private static final Duration HANDSHAKE_AGAIN = Duration.ofSeconds(10);

    private final Map<MemberId, PeerChannel> channels = new ConcurrentHashMap<>();
    /** The member and address that each channel connects to. */
    private final Map<MemberId, MemberSettings.Member> members = new ConcurrentHashMap<>();

    private final Set<MemberId> guests = new HashSet<>();
    private final MemberId self;
    private final MemberTls tls;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Silence silence;
    private boolean closed;

    /**
     * Opens channels to the configured members; {@link #setMembers} changes the members later.
     *
     * @param executor completes the futures of replies
     * @param timer schedules reconnection attempts
     * @param silence no call is sent during a silence
     */
    public PeerClients(
            MemberSettings settings, MemberTls tls, Executor executor, ScheduledExecutorService timer, Silence silence)
            throws MemberFaultException {
        this.silence = silence;
        this.self = settings.self();
        this.tls = tls;
        this.executor = executor;
        this.timer = timer;
        try {
            for (MemberSettings.Member member : settings.members()) {
                open(member);
            }
        } catch (SSLException e) {
            close();
            throw new MemberFaultException(
                    MessageCode.TLS_INVALID, "This Java runtime cannot use the TLS certificates or key.", e);
        }
    }

    /**
     * Opens missing channels to these members, replaces channels whose address has changed, and closes all other
     * channels.
     */
    public synchronized void setMembers(Collection<MemberSettings.Member> members) {
        Set<MemberId> wanted = new HashSet<>();
        for (MemberSettings.Member member : members) {
            wanted.add(member.id());
            ensureChannel(member);
        }
        for (MemberId id : Set.copyOf(channels.keySet())) {
            if (!wanted.contains(id) && !guests.contains(id)) {
                channels.remove(id).end();
                this.members.remove(id);
            }
        }
    }

    /**
     * Opens a channel to a member that is about to be added. It stays open until {@link #forgetJoiner}, regardless of
     * the membership.
     */
    public synchronized void connectJoiner(MemberSettings.Member joiner) {
        guests.add(joiner.id());
        ensureChannel(joiner);
    }

    /**
     * Ends the effect of {@link #connectJoiner}: the channel is closed after the next change of membership that does
     * not include the member.
     */
    public synchronized void forgetJoiner(MemberId joiner) {
        guests.remove(joiner);
    }

    /** Opens a channel to a member, unless there is already one to its address. */
    public synchronized void ensureChannel(MemberSettings.Member member) {
        PeerChannel there = channels.get(member.id());
        if (closed || (there != null && haveSamePort(members.get(member.id()), member))) {
            return;
        }
        try {
            open(member);
        } catch (SSLException e) {
            LOG.error("cannot open a channel to {}: {}", member.id(), PlainCause.of(e));
            return;
        }
        if (there != null) {
            there.end();
        }
    }

    private static boolean haveSamePort(MemberSettings.Member one, MemberSettings.Member other) {
        return one.host().equals(other.host()) && one.peerPort() == other.peerPort();
    }

    private void open(MemberSettings.Member member) throws SSLException {
        if (!member.id().equals(self)) {
            SocketAddressText port = new SocketAddressText(member.host(), member.peerPort());
            channels.put(
                    member.id(),
                    new PeerChannel(member.id().toString(), port, tls.forChannelTo(member.id()), executor, timer)
                            .guardedBy(tls.trust()));
            members.put(member.id(), member);
        }
    }

    public List<MemberSettings.Member> members() {
        return List.copyOf(members.values());
    }

    /** Makes all further calls to a member over a new connection, with a new handshake. Calls in progress continue. */
    public void reconnect(MemberId member) {
        Optional.ofNullable(channels.get(member)).ifPresent(PeerChannel::renew);
    }

    /**
     * Replaces the connections to all other members after this member's certificate was renewed. A connection keeps the
     * certificate with which it was opened, and once that certificate is revoked, the other member refuses every call
     * on it. Does not block.
     *
     * <p>Each connection is replaced only after a test handshake succeeds. A member that does not accept the new
     * certificate yet, for example because it does not know the new CA, is called over the old connection until it
     * does.
     *
     * @param raft replaces Raft's connections to a member
     */
    public void renew(Consumer<MemberId> raft) {
        CertificateFacts renewed = tls.own();
        members().forEach(member -> renew(member, renewed, raft));
    }

    private void renew(MemberSettings.Member member, CertificateFacts renewed, Consumer<MemberId> raft) {
        DaemonThreads.start("renewal-" + self.name(), () -> {
            if (!renewed.equals(tls.own()) || !members().contains(member)) {
                return;
            }
            try {
                tls.handshakeWith(member, HANDSHAKE);
            } catch (IOException e) {
                LOG.debug("still using the previous certificate for calls to {}: {}", member.id(), PlainCause.of(e));
                later(timer, HANDSHAKE_AGAIN, () -> renew(member, renewed, raft));
                return;
            }
            reconnect(member.id());
            raft.accept(member.id());
        });
    }

    /** Does nothing if the member is closing. */
    private static void later(ScheduledExecutorService timer, Duration wait, Runnable task) {
        try {
            timer.schedule(task, wait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            LOG.debug("shutting down; not reconnecting");
        }
    }

    /** See {@code ClusterMember.callSign}. */
    public CompletableFuture<byte[]> sign(MemberId to, byte[] request, Duration deadline) {
        return call(to, PeerMethods.SIGN, request, deadline);
    }

    /** See {@code ClusterMember.callStatus}. */
    public CompletableFuture<byte[]> status(MemberId to, byte[] request, Duration deadline) {
        return call(to, PeerMethods.STATUS, request, deadline);
    }

    /** See {@code RatisClusterMember.callStatusOfCertificate}. */
    public CompletableFuture<byte[]> statusOfCertificate(
            MemberSettings.Member to, String fingerprint, byte[] request, Duration deadline) {
        if (silence.isOn()) {
            return CompletableFuture.failedFuture(new PeerCallException("this member is silent for a drill", null));
        }
        try {
            SocketAddressText port = new SocketAddressText(to.host(), to.peerPort());
            PeerChannel own =
                    new PeerChannel(to.id().toString(), port, tls.forChannelTo(to.id(), fingerprint), executor, timer);
            return own.call(PeerMethods.STATUS, request, deadline).whenComplete((_, _) -> own.end());
        } catch (SSLException e) {
            return CompletableFuture.failedFuture(new PeerCallException("cannot open a channel to " + to.id(), e));
        }
    }

    /** Asks every other member for its report: see {@link TrustExchange}. */
    public List<CompletableFuture<MemberReply>> askForTrust(Duration deadline) {
        return channels.keySet().stream()
                .map(to -> call(to, PeerMethods.TRUST, new byte[0], deadline)
                        .thenApply(bytes -> new MemberReply(to, bytes)))
                .toList();
    }

    /** Whether the cluster has removed this member, as far as this member knows. */
    public boolean wasRemoved(MemberId member) {
        return tls.trust().isRemoved(member);
    }

    /** Sends a hello request: see {@code consensus.hello}. */
    public CompletableFuture<byte[]> hello(MemberId to, byte[] request, Duration deadline) {
        return call(to, PeerMethods.HELLO, request, deadline);
    }

    private CompletableFuture<byte[]> call(
            MemberId to, MethodDescriptor<byte[], byte[]> method, byte[] request, Duration deadline) {
        PeerChannel channel = channels.get(to);
        if (channel == null) {
            return CompletableFuture.failedFuture(
                    new PeerCallException(to + " is not one of the other members of this cluster", null));
        }
        if (request.length > PeerMethods.MAX_MESSAGE_BYTES) {
            return CompletableFuture.failedFuture(new PeerCallException(
                    "a message of " + request.length + " bytes exceeds the limit of " + PeerMethods.MAX_MESSAGE_BYTES,
                    null));
        }
        if (silence.isOn()) {
            CompletableFuture<byte[]> lost = new CompletableFuture<>();
            PeerCallException why =
                    new PeerCallException("No reply from " + to + ": this member is silent for a drill", null);
            CompletableFuture.delayedExecutor(deadline.toNanos(), TimeUnit.NANOSECONDS, executor)
                    .execute(() -> lost.completeExceptionally(why));
            return lost;
        }
        return channel.call(method, request, deadline);
    }

    @Override
    public synchronized void close() {
        closed = true;
        channels.values().forEach(PeerChannel::close);
        channels.clear();
        members.clear();
    }

    /**
     * The connection to another member's peer port. It stays open even if it is not used, so that no signing request
     * waits for a handshake. gRPC by itself would wait a second before it reconnects, then longer each time, up to two
     * minutes; this class uses {@link ReconnectPace} instead (decision 0060).
     */
    public static final class PeerChannel implements AutoCloseable {
        private static final int CONNECT_MILLIS = 1000;

        /**
         * The minimum that gRPC allows. Where the system supports it, gRPC also sets
         * {@link #KEEP_ALIVE_TIMEOUT_SECONDS} as the TCP user timeout.
         */
        private static final long KEEP_ALIVE_SECONDS = 10;

        private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 2;
        private static final long CLOSE_SECONDS = 2;

        private final String whom;
        private final ManagedChannel channel;
        private final Executor executor;
        private final ScheduledExecutorService timer;
        private final ReconnectPace pace = new ReconnectPace();
        private volatile Optional<ConnectionGuard> guard = Optional.empty();

        /** @param whom the name of the remote end, for error messages */
        PeerChannel(
                String whom,
                SocketAddressText port,
                SslContext tls,
                Executor executor,
                ScheduledExecutorService timer) {
            this(whom, NettyChannelBuilder.forTarget(port.toString()), tls, executor, timer);
        }

        /** @param target has the address, and may have its own threads */
        PeerChannel(
                String whom,
                NettyChannelBuilder target,
                SslContext tls,
                Executor executor,
                ScheduledExecutorService timer) {
            this.whom = whom;
            this.executor = executor;
            this.timer = timer;
            this.channel = target.sslContext(tls)
                    .flowControlWindow(PeerMethods.WINDOW_BYTES)
                    .proxyDetector(_ -> null)
                    .disableRetry()
                    .idleTimeout(Long.MAX_VALUE, TimeUnit.DAYS)
                    .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                    .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .keepAliveWithoutCalls(true)
                    .maxInboundMessageSize(PeerMethods.MAX_MESSAGE_BYTES)
                    .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                    .executor(executor)
                    .build();
            keepConnected();
        }

        /** Makes this channel leave a connection as soon as the certificate at the other end is no longer trusted. */
        PeerChannel guardedBy(MemberTrust trust) {
            guard = Optional.of(new ConnectionGuard(trust, this::renew));
            return this;
        }

        /** Like {@link #call}, for a guarded channel that accepts any member. Not for signing requests. */
        CompletableFuture<MemberReply> callAnyMember(
                MethodDescriptor<byte[], byte[]> method, byte[] request, Duration deadline) {
            ClientCall<byte[], byte[]> call = newCall(method, deadline);
            return start(call, request, false)
                    .thenApply(bytes -> new MemberReply(guard.orElseThrow().senderOf(call), bytes));
        }

        /**
         * Makes a unary call. Canceling the future also cancels the call on the other side. The reply to a signing
         * request completes the future on the reading thread, so the callbacks of that future must not block.
         */
        CompletableFuture<byte[]> call(MethodDescriptor<byte[], byte[]> method, byte[] request, Duration deadline) {
            return start(newCall(method, deadline), request, PeerMethods.isSigning(method));
        }

        private ClientCall<byte[], byte[]> newCall(MethodDescriptor<byte[], byte[]> method, Duration deadline) {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
            return channel.newCall(
                    method, PeerMethods.isSigning(method) ? options.withExecutor(Runnable::run) : options);
        }

        private CompletableFuture<byte[]> start(ClientCall<byte[], byte[]> call, byte[] request, boolean signing) {
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            ClientCalls.asyncUnaryCall(call, request, new Reply(call, reply, signing));
            reply.whenComplete((_, _) -> {
                if (reply.isCancelled()) {
                    call.cancel("canceled by the caller", null);
                }
            });
            return reply;
        }

        /** Connects if necessary, and schedules the next check as its last step, so that checks never overlap. */
        private void keepConnected() {
            ConnectivityState state = channel.getState(true);
            switch (state) {
                case SHUTDOWN -> {}
                case TRANSIENT_FAILURE -> later(timer, pace.next(), this::reconnect);
                case READY -> {
                    pace.connected();
                    channel.notifyWhenStateChanged(state, this::keepConnected);
                }
                case IDLE, CONNECTING -> channel.notifyWhenStateChanged(state, this::keepConnected);
            }
        }

        /**
         * Tries to connect again, then checks the state. The check is necessary because a failed channel stays in the
         * failure state while it reconnects, so gRPC does not report further failed attempts.
         */
        private void reconnect() {
            channel.resetConnectBackoff();
            keepConnected();
        }

        /**
         * Opens a new connection for further calls. Calls in progress finish on the old connection, which is then
         * closed.
         */
        void renew() {
            channel.enterIdle();
        }

        /** Closes the channel without waiting, for threads that must not block. */
        void end() {
            channel.shutdownNow();
        }

        @Override
        public void close() {
            end();
            try {
                channel.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        private final class Reply implements StreamObserver<byte[]> {
            private final ClientCall<byte[], byte[]> call;
            private final CompletableFuture<byte[]> future;
            private final boolean direct;

            /** @param direct whether gRPC calls this object without the executor */
            Reply(ClientCall<byte[], byte[]> call, CompletableFuture<byte[]> future, boolean direct) {
                this.call = call;
                this.future = future;
                this.direct = direct;
            }

            @Override
            public void onNext(byte[] bytes) {
                // The receiver verifies a signature anyway, and other calls check the connection every second.
                if (direct || isTrusted()) {
                    future.complete(bytes);
                }
            }

            /** Fails the call if its connection is no longer trusted. */
            private boolean isTrusted() {
                if (guard.isEmpty() || guard.get().check(call)) {
                    return true;
                }
                future.completeExceptionally(new PeerCallException("The certificate of " + whom + " is revoked", null));
                return false;
            }

            @Override
            public void onError(Throwable failure) {
                if (!direct) {
                    if (isTrusted()) {
                        fail(failure);
                    }
                    return;
                }
                try {
                    // The thread that closes a channel also fails its calls, and may hold the caller's locks.
                    executor.execute(() -> fail(failure));
                } catch (RejectedExecutionException _) {
                    fail(failure);
                }
            }

            private void fail(Throwable failure) {
                future.completeExceptionally(new PeerCallException(
                        "No reply from " + whom + ": " + CallFailure.of(failure),
                        failure,
                        CallerInterceptor.excludingMembershipIndex(failure)));
            }

            @Override
            public void onCompleted() {
                // onNext has already delivered the reply; gRPC reports a missing reply as an error.
            }
        }
    }

    /**
     * How long to wait before a failed connection is retried. Leaders change within a quarter of a second and a process
     * restarts within seconds, so the first attempts follow quickly. A member that stays unreachable is retried less
     * often. Not thread-safe.
     */
    static final class ReconnectPace {
        static final Duration QUICK = Duration.ofMillis(250);
        /** How long after the loss of a connection the interval is {@link #QUICK}. */
        static final Duration QUICK_FOR = Duration.ofSeconds(10);

        static final Duration SLOW = Duration.ofSeconds(1);

        private Duration waited = Duration.ZERO;

        /** The time to wait after another failed attempt. */
        Duration next() {
            if (waited.compareTo(QUICK_FOR) >= 0) {
                return SLOW;
            }
            waited = waited.plus(QUICK);
            return QUICK;
        }

        /** Called when the connection is established: after the next loss, attempts are quick again. */
        void connected() {
            waited = Duration.ZERO;
        }
    }
}
