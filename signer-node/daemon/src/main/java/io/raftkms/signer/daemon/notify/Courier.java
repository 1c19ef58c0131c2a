package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.PlainCause;
import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.io.BoundedCall;
import io.raftkms.signer.io.TooLongException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes one attempt to reach a target, and says how it went. An attempt blocks for less than 10 s and follows no redirect.
 * Like the client of Google Cloud KMS, it uses the proxy of Java's {@code https.proxyHost}. Thread-safe.
 */
@NullMarked
public final class Courier implements AutoCloseable {
    /** Leaves time to start the client and to read the answer. */
    private static final Duration LIMIT = Duration.ofSeconds(9);

    private static final Duration CONNECT = Duration.ofSeconds(6);

    /** Telegram and Discord return the message, and a proxy may return a whole error page. */
    static final int MAX_ANSWER = 256 * 1024;

    private final Duration limit;
    private final InstantSource clock;

    /** Started on first use, so that a member without targets has no thread for it. */
    private @Nullable HttpClient http;

    private boolean closed;

    public Courier() {
        this(LIMIT, InstantSource.system());
    }

    Courier(Duration limit, InstantSource clock) {
        this.limit = limit;
        this.clock = clock;
    }

    /** Sends the notice, whatever its severity. A heartbeat target refuses it. */
    public Delivery send(NotifyTarget target, Notice notice) throws InterruptedException {
        return switch (target) {
            case NotifyTarget.Telegram telegram -> attempt(new TelegramCall(telegram, notice));
            case NotifyTarget.Discord discord -> attempt(new DiscordCall(discord, notice));
            case NotifyTarget.Slack slack -> attempt(new SlackCall(slack, notice));
            case NotifyTarget.PagerDuty pagerDuty -> attempt(new PagerDutyCall(pagerDuty, notice));
            case NotifyTarget.Webhook webhook -> attempt(new WebhookCall(webhook, notice));
            case NotifyTarget.Heartbeat _ -> new Delivery.Refused("a heartbeat URL takes no messages");
        };
    }

    /** Requests the heartbeat URL once. */
    public Delivery beat(NotifyTarget.Heartbeat target) throws InterruptedException {
        return attempt(new HeartbeatCall(target));
    }

    /** Ends the running attempts without waiting for them. They return {@code Later}, and so do all later attempts. */
    @Override
    public synchronized void close() {
        closed = true;
        if (http != null) {
            http.shutdownNow();
        }
    }

    private Delivery attempt(ServiceCall call) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        try {
            Optional<HttpClient> client = client();
            if (client.isEmpty()) {
                return later("the member is shutting down");
            }
            HttpRequest request = call.request().header("User-Agent", "raftkms").build();
            Duration left = Duration.ofNanos(end - System.nanoTime());
            return judge(call, Answer.of(BoundedCall.send(client.get(), request, MAX_ANSWER, left)));
        } catch (TimeoutException _) {
            return later(PlainCause.NO_ANSWER);
        } catch (ExecutionException | RuntimeException e) {
            return later(cause(e));
        }
    }

    private synchronized Optional<HttpClient> client() {
        if (closed) {
            return Optional.empty();
        }
        if (http == null) {
            http = BoundedCall.client().connectTimeout(CONNECT).build();
        }
        return Optional.of(http);
    }

    private Delivery judge(ServiceCall call, Answer answer) {
        String status = "HTTP " + answer.status() + ": ";
        if (answer.isSuccess() && call.isAccepted(answer)) {
            return new Delivery.Sent(call.pause(answer));
        }
        if (answer.isRedirect()) {
            return new Delivery.Refused(
                    status + "the server redirects, and raftkms follows no redirect; check the URL");
        }
        if (answer.isTemporary()) {
            String cause = answer.status() == Answer.TOO_MANY_REQUESTS
                    ? "the rate limit of the service is reached"
                    : "the service is failing or overloaded";
            return new Delivery.Later(status + cause, retryAfter(call, answer));
        }
        return new Delivery.Refused(status + call.refusal(answer));
    }

    /** The shorter wait, because old versions of Discord's API count in milliseconds. Too short a wait is only refused. */
    private Optional<Duration> retryAfter(ServiceCall call, Answer answer) {
        Optional<Duration> inHeader = answer.retryAfter(clock.instant());
        Optional<Duration> inBody = call.retryAfter(answer);
        if (inHeader.isEmpty() || inBody.isEmpty()) {
            return inHeader.or(() -> inBody);
        }
        return inHeader.get().compareTo(inBody.get()) < 0 ? inHeader : inBody;
    }

    /** Goes by the type alone. The message of an exception can quote the address, a header or the answer. */
    private static String cause(Exception failure) {
        if (PlainCause.hasCause(failure, UnresolvedAddressException.class)
                || PlainCause.hasCause(failure, UnknownHostException.class)) {
            return "unknown host; check the URL, and DNS on this host";
        }
        if (PlainCause.hasCause(failure, CertificateException.class)) {
            return "the server's certificate is not trusted, has expired, or is for another host";
        }
        if (PlainCause.hasCause(failure, SSLException.class)) {
            return "TLS failed; check that the server uses https on this port";
        }
        if (PlainCause.hasCause(failure, HttpConnectTimeoutException.class)
                || PlainCause.hasCause(failure, ConnectException.class)) {
            return "cannot connect; check the URL, and that the firewall lets this host reach the service";
        }
        if (PlainCause.hasCause(failure, TooLongException.class)) {
            return "the answer is larger than " + MAX_ANSWER / 1024 + " KiB; check that the URL is not a web page";
        }
        if (PlainCause.hasCause(failure, ProtocolException.class)) {
            return "the answer is not valid HTTP";
        }
        return failure instanceof ExecutionException
                ? "the connection ended before the answer was complete"
                : "the request could not be made";
    }

    private static Delivery later(String cause) {
        return new Delivery.Later(cause, Optional.empty());
    }
}
