package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.io.Json;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.node.ObjectNode;

/**
 * An alert event of PagerDuty's Events API v2 (https://developer.pagerduty.com/docs/send-alert-event). All events of an
 * incident have one {@code dedup_key}, so a repeated trigger opens no second alert. The limits of {@link MessageText} keep
 * an event far below the 512 KB that PagerDuty takes.
 */
@NullMarked
record PagerDutyCall(NotifyTarget.PagerDuty target, Notice notice) implements ServiceCall {
    /** PagerDuty takes about 120 events a minute for one key. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    private static final int ACCEPTED = 202;

    @Override
    public HttpRequest.Builder request() {
        ObjectNode event = Json.LENIENT
                .createObjectNode()
                .put("routing_key", target.routingKey())
                .put("dedup_key", notice.incident())
                .put("event_action", notice.ended().isPresent() ? "resolve" : "trigger")
                .put("client", "raftkms");
        event.putObject("payload")
                .put("summary", MessageText.title(notice))
                .put("source", notice.member())
                .put("severity", notice.severity() == Verdict.DOWN ? "critical" : "warning")
                .put("timestamp", notice.began().truncatedTo(ChronoUnit.MILLIS).toString())
                .put("group", notice.cluster())
                .put("class", notice.concern())
                .putObject("custom_details")
                .put("description", MessageText.lines(notice.text(), MessageText.MAX_DETAILS))
                .put("chains", MessageText.chains(notice));
        return ServiceCall.post(target.url(), event);
    }

    @Override
    public boolean isAccepted(Answer answer) {
        return answer.status() == ACCEPTED;
    }

    @Override
    public Duration pause(Answer answer) {
        return PAUSE;
    }

    @Override
    public String refusal(Answer answer) {
        return switch (answer.status()) {
            case 400, 401, 403 ->
                "PagerDuty has refused the event; check that routing_key is the key of an Events API v2 integration";
            default -> "this is not an answer of the Events API v2; check url, which ends with /v2/enqueue";
        };
    }
}
