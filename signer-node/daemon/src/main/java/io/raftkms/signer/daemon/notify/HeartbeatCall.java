package io.raftkms.signer.daemon.notify;

import io.raftkms.signer.config.NotifyTarget;
import java.net.http.HttpRequest;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** A ping of Healthchecks.io (https://healthchecks.io/docs/http_api/), or a push to Uptime Kuma. Both take a GET. */
@NullMarked
record HeartbeatCall(NotifyTarget.Heartbeat target) implements ServiceCall {
    /** Healthchecks.io records at most five pings a minute. */
    private static final Duration PAUSE = Duration.ofSeconds(12);

    /** Healthchecks.io answers with this text and status 200 if it has no such check. */
    private static final String UNKNOWN_CHECK = "OK (not found)";

    @Override
    public HttpRequest.Builder request() {
        return HttpRequest.newBuilder(target.url()).GET();
    }

    /** A ping above the rate limit counts as accepted, because the check has just had others. */
    @Override
    public boolean isAccepted(Answer answer) {
        boolean okForUptimeKuma = answer.json().path("ok").asBoolean(true);
        return okForUptimeKuma && !answer.text().equals(UNKNOWN_CHECK);
    }

    @Override
    public Duration pause(Answer answer) {
        return PAUSE;
    }

    @Override
    public String refusal(Answer answer) {
        return switch (answer.status()) {
            case 401, 403 -> "the server denies access; check url";
            default -> "the service has no active check at this address; check url";
        };
    }
}
