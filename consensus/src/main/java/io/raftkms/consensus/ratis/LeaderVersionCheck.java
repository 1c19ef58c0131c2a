package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.message.UpgradeFloor;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.com.google.common.collect.MapMaker;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// Keeps this member from following a leader below the [UpgradeFloor]. [AppendStreams] checks followers.
///
/// This version marks its calls with a header. The Raft calls of 0.3.1 look like those of 0.3.0, so a caller without
/// the header is asked for its version on its peer port. The answer holds for one connection, which ends with the
/// caller's process.
///
/// | Call without the header           | What happens                                                               |
/// |-----------------------------------|----------------------------------------------------------------------------|
/// | entries, heartbeats and snapshots | wait for the answer, and are refused without one                           |
/// | the probe of a connection         | starts the question, so that a later failover does not wait for it         |
/// | elections                         | never wait, and are refused once the caller is known to be below the floor |
///
/// A joining member accepts entries, heartbeats and snapshots without an answer, because the leader answers it only
/// once it has caught up. Ratis makes the calls of an election without the header in every version.
@NullMarked
public final class LeaderVersionCheck implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderVersionCheck.class);

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("raftkms-upgrade-floor", Metadata.ASCII_STRING_MARSHALLER);

    private static final JsonMapper JSON = new JsonMapper();

    private static final Optional<Status> UNKNOWN = Optional.of(Status.FAILED_PRECONDITION.withDescription(
            "the follower cannot ask for the leader's version on the leader's peer port"));

    private final Function<MemberId, CompletableFuture<byte[]>> askFacts;
    private final BooleanSupplier joining;
    private final RepeatedFailures refusals = new RepeatedFailures();

    /** By the identity of a connection's session. A future fails if the caller has not answered. */
    private final Map<SSLSession, CompletableFuture<Optional<Status>>> verdicts =
            new MapMaker().weakKeys().makeMap();

    /** @param askFacts asks a member for its facts, which are JSON with the field {@code version}; must have a deadline */
    LeaderVersionCheck(Function<MemberId, CompletableFuture<byte[]>> askFacts, BooleanSupplier joining) {
        this.askFacts = askFacts;
        this.joining = joining;
    }

    /** The headers for a call to another member's Raft port. */
    public static Metadata headers() {
        Metadata headers = new Metadata();
        headers.put(HEADER, UpgradeFloor.VERSION);
        return headers;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (headers.containsKey(HEADER)) {
            return next.startCall(call, headers);
        }
        SSLSession connection = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        CompletableFuture<Optional<Status>> verdict = RaftGate.OneAtATimeInterceptor.ELECTIONS.contains(
                        call.getMethodDescriptor().getFullMethodName())
                ? knownVerdict(connection)
                : awaitedVerdict(connection, CallerInterceptor.CALLER.get());
        RaftGate.MessageCheck check = new RaftGate.MessageCheck() {
            @Override
            Optional<Status> refusal(Object message) {
                Optional<Status> known = verdict.getNow(UNKNOWN);
                return known.equals(UNKNOWN) && joining.getAsBoolean() ? Optional.empty() : known;
            }
        };
        return check.interceptCall(new WaitingCall<>(call, verdict), headers, next);
    }

    private CompletableFuture<Optional<Status>> knownVerdict(SSLSession connection) {
        CompletableFuture<Optional<Status>> asked = verdicts.get(connection);
        return asked != null && asked.isDone() && !asked.isCompletedExceptionally()
                ? asked
                : CompletableFuture.completedFuture(Optional.empty());
    }

    private CompletableFuture<Optional<Status>> awaitedVerdict(SSLSession connection, MemberId caller) {
        return verdicts.compute(
                        connection,
                        (_, asked) -> asked == null || asked.isCompletedExceptionally() ? ask(caller) : asked)
                .exceptionally(_ -> UNKNOWN);
    }

    private CompletableFuture<Optional<Status>> ask(MemberId caller) {
        // In the context of the caller's call, the question would be canceled when a probe ends.
        CompletableFuture<byte[]> answer = CompletableFuture.supplyAsync(
                        () -> askFacts.apply(caller), Context.ROOT::run)
                .thenCompose(Function.identity());
        return answer.thenApply(facts -> {
            Optional<String> refusal = UpgradeFloor.check("member " + caller.name(), versionIn(facts));
            if (refusal.isEmpty()) {
                refusals.end(caller);
            } else if (refusals.isNew(caller, refusal.get())) {
                LOG.warn("{}", refusal.get());
            }
            return refusal.map(Status.FAILED_PRECONDITION::withDescription);
        });
    }

    private static String versionIn(byte[] facts) {
        try {
            return JSON.readTree(facts).path("version").asString("");
        } catch (JacksonException _) {
            return "";
        }
    }

    /** gRPC delivers no message before it is requested, so no thread has to wait. */
    private static final class WaitingCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final CompletableFuture<?> verdict;

        WaitingCall(ServerCall<Q, R> call, CompletableFuture<?> verdict) {
            super(call);
            this.verdict = verdict;
        }

        @Override
        public void request(int messages) {
            CompletableFuture<Void> unused = verdict.thenRun(() -> super.request(messages));
        }
    }
}
