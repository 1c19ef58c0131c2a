package io.raftkms.consensus.peer;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.ratis.CallerInterceptor;
import io.raftkms.consensus.ratis.PeerMethods;
import io.raftkms.consensus.ratis.PortBinding;
import io.raftkms.consensus.ratis.Roster;
import io.raftkms.consensus.ratis.SilentConnection;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.consensus.tls.MemberTrust;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Deadline;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.NettyUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers {@code Sign}, status and hello calls from other members, and calls from relays. It is a separate server that
 * starts before the Raft server and stops after it, so a member can still answer while it starts or stops. Every call
 * must have a deadline. When the deadline passes or the caller cancels, the handler's future is canceled and its result
 * dropped.
 */
public final class PeerPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

    /** Callers probe an idle connection every 10 s; this port tolerates twice as many probes. */
    private static final long KEEP_ALIVE_TOLERATED_SECONDS = 5;

    private static final long CLOSE_SECONDS = 2;
    private static final int CONNECTION_THREADS = 2;

    private final Server server;

    private final EventLoopGroup connections;

    private PeerPort(Server server, EventLoopGroup connections) {
        this.server = server;
        this.connections = connections;
    }

    /**
     * Binds the port and starts answering.
     *
     * @param hello answers hello requests of a caller
     * @param executor runs the handlers, except those for signatures
     */
    public static PeerPort open(
            PortBinding port,
            MemberTls tls,
            Roster roster,
            PeerHandler handler,
            BiFunction<MemberId, byte[], CompletableFuture<byte[]>> hello,
            Executor executor,
            Silence silence)
            throws MemberFaultException {
        EventLoopGroup connections = NettyUtils.newEventLoopGroup("peer-port", CONNECTION_THREADS, true);
        try {
            Server server = PortBinding.withCallLimits(SilentConnection.onEach(
                            NettyServerBuilder.forAddress(new InetSocketAddress(port.host(), port.port())),
                            connections,
                            silence))
                    .sslContext(tls.forPeerPort(handler::admitsRelay))
                    .maxInboundMessageSize(PeerMethods.MAX_MESSAGE_BYTES)
                    .flowControlWindow(PeerMethods.WINDOW_BYTES)
                    .permitKeepAliveTime(KEEP_ALIVE_TOLERATED_SECONDS, TimeUnit.SECONDS)
                    .permitKeepAliveWithoutCalls(true)
                    // gRPC would switch threads three times for a call. Only the handler needs another thread.
                    .directExecutor()
                    .intercept(new CallerInterceptor(roster, tls::isRevoked))
                    .addService(service(handler, roster, tls.trust(), hello, executor))
                    .build();
            return new PeerPort(server.start(), connections);
        } catch (IOException e) {
            connections.shutdownGracefully();
            throw port.bindFailure(e);
        }
    }

    private static ServerServiceDefinition service(
            PeerHandler handler,
            Roster roster,
            MemberTrust trust,
            BiFunction<MemberId, byte[], CompletableFuture<byte[]>> hello,
            Executor executor) {
        // A signing request does not block, so it starts on the reading thread, as it does on a link.
        Executor readingThread = Runnable::run;
        ServerCalls.UnaryMethod<byte[], byte[]> sign =
                answering(CallerInterceptor.CALLER, handler::sign, readingThread);
        Call<Object> report = (_, _, _) -> CompletableFuture.completedFuture(trust.report());
        return ServerServiceDefinition.builder(PeerMethods.SERVICE)
                .addMethod(PeerMethods.SIGN, ServerCalls.asyncUnaryCall(onlyForSigners(roster, sign)))
                .addMethod(
                        PeerMethods.STATUS,
                        ServerCalls.asyncUnaryCall(answering(CallerInterceptor.CALLER, handler::status, executor)))
                .addMethod(
                        PeerMethods.HELLO,
                        ServerCalls.asyncUnaryCall(answering(
                                CallerInterceptor.CALLER, (caller, bytes, _) -> hello.apply(caller, bytes), executor)))
                .addMethod(
                        PeerMethods.WELCOME,
                        ServerCalls.asyncUnaryCall(answering(
                                CallerInterceptor.CALLER, (caller, _, _) -> handler.welcome(caller), executor)))
                .addMethod(
                        PeerMethods.TRUST,
                        ServerCalls.asyncUnaryCall(answering(CallerInterceptor.CALLER, report, executor)))
                .addMethod(
                        PeerMethods.RELAY_TRUST,
                        ServerCalls.asyncUnaryCall(answering(CallerInterceptor.RELAY, report, executor)))
                .addMethod(
                        PeerMethods.RELAY_SIGN,
                        ServerCalls.asyncUnaryCall(
                                answering(CallerInterceptor.RELAY, handler::signForRelay, readingThread)))
                .addMethod(
                        PeerMethods.RELAY_STATUS,
                        ServerCalls.asyncUnaryCall(
                                answering(CallerInterceptor.RELAY, handler::statusForRelay, executor)))
                .build();
    }

    private static ServerCalls.UnaryMethod<byte[], byte[]> onlyForSigners(
            Roster roster, ServerCalls.UnaryMethod<byte[], byte[]> sign) {
        return (request, reply) -> {
            MemberId caller = CallerInterceptor.CALLER.get();
            if (roster.maySign(caller)) {
                sign.invoke(request, reply);
                return;
            }
            reply.onError(Status.PERMISSION_DENIED
                    .withDescription(caller + (caller.isWitness() ? " is a witness" : " is not a voter")
                            + " and may not request signatures")
                    .asRuntimeException());
        };
    }

    @FunctionalInterface
    private interface Call<T> {
        CompletableFuture<byte[]> answer(T caller, byte[] request, Duration deadline);
    }

    /** Runs on the thread that reads from the network, and passes the call to the executor. */
    private static <T> ServerCalls.UnaryMethod<byte[], byte[]> answering(
            Context.Key<T> callerKey, Call<? super T> call, Executor executor) {
        RepeatedFailures failures = new RepeatedFailures();
        return (request, reply) -> {
            Deadline deadline = Context.current().getDeadline();
            if (deadline == null) {
                reply.onError(Status.INVALID_ARGUMENT
                        .withDescription("the call must have a deadline")
                        .asRuntimeException());
                return;
            }
            T caller = callerKey.get();
            CompletableFuture<CompletableFuture<byte[]>> begun = new CompletableFuture<>();
            ServerCallStreamObserver<byte[]> observer = (ServerCallStreamObserver<byte[]>) reply;
            observer.setOnCancelHandler(() -> {
                CompletableFuture<Void> unused = begun.thenAcceptAsync(answer -> answer.cancel(false), executor);
            });
            CompletableFuture<byte[]> unused = begun.thenCompose(answer -> answer)
                    .whenComplete((bytes, failure) -> finish(observer, bytes, failure, failures));
            begun.completeAsync(
                    () -> call.answer(caller, request, Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS))),
                    Context.current().fixedContextExecutor(executor));
        };
    }

    private static void finish(
            ServerCallStreamObserver<byte[]> reply, byte[] bytes, Throwable failure, RepeatedFailures failures) {
        if (reply.isCancelled()) {
            return;
        }
        if (failure instanceof CompletionException && failure.getCause() instanceof UnknownCallException) {
            reply.onError(UnknownCallException.STATUS.asRuntimeException());
            return;
        }
        if (failure != null) {
            if (failures.isNew(PeerPort.class, failure.toString())) {
                LOG.warn("a call from another member failed", failure);
            }
            reply.onError(Status.INTERNAL.withDescription("failed").asRuntimeException());
            return;
        }
        failures.end(PeerPort.class);
        reply.onNext(bytes);
        reply.onCompleted();
    }

    /** Ends all calls and closes the port. */
    @Override
    public void close() {
        server.shutdownNow();
        try {
            server.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        connections.shutdownGracefully();
    }
}
