package io.raftkms.consensus.peer;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.PeerClients.PeerChannel;
import io.raftkms.consensus.ratis.CallFailure;
import io.raftkms.consensus.ratis.CallerInterceptor;
import io.raftkms.consensus.ratis.PeerMethods;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.InvitedTls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Lets an invited host ask members about their cluster, over a new connection for each call. */
public final class WelcomeCalls implements AutoCloseable {
    private static final String CALLER = "this host";
    private static final String NO_MEMBER = "the invited member no longer belongs to the cluster";
    private static final Duration PROBE_STEP = Duration.ofSeconds(2);

    private final InvitedTls tls;
    private final Duration limit;
    private final ScheduledExecutorService timer = DaemonThreads.timer("welcome");

    /** @param limit for each call, including its handshake */
    public WelcomeCalls(InvitedTls tls, Duration limit) {
        this.tls = tls;
        this.limit = limit;
    }

    /** The future never fails. */
    public CompletableFuture<WelcomeOutcome> ask(SocketAddressText peerPort) {
        AtomicReference<MemberId> member = new AtomicReference<>();
        try {
            PeerChannel channel =
                    new PeerChannel(peerPort.toString(), peerPort, tls.forChannel(member::set), Runnable::run, timer);
            return channel.call(PeerMethods.WELCOME, new byte[0], limit)
                    .whenComplete((_, _) -> channel.end())
                    .<WelcomeOutcome>thenApply(bytes -> new WelcomeOutcome.Reply(member.get(), bytes))
                    .exceptionallyCompose(failure -> failed(MemberPort.peerAt(peerPort), failure));
        } catch (SSLException | IllegalArgumentException e) {
            return failed(MemberPort.peerAt(peerPort), e);
        }
    }

    private CompletableFuture<WelcomeOutcome> failed(MemberPort port, Throwable failure) {
        String why = CallFailure.of(failure);
        if (Status.fromThrowable(failure).getCode() == Status.Code.PERMISSION_DENIED) {
            // A removed member completes the handshake, so a probe would not see this refusal.
            return CompletableFuture.completedFuture(new WelcomeOutcome.Failed(new ConnectionDiagnosis(
                    CALLER,
                    port,
                    ConnectionStage.CERTIFICATE_REFUSED,
                    CallerInterceptor.excludingMembershipIndex(failure).isPresent() ? NO_MEMBER : why)));
        }
        return tls.probe()
                .start(CALLER, port, PROBE_STEP)
                .thenApply(seen -> new WelcomeOutcome.Failed(seen.afterFailedCall(why)));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
