package io.raftkms.signer.daemon.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.protocol.Sha256;
import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.io.Json;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.node.ObjectNode;

/**
 * The body of Alertmanager's webhook, version 4, with one alert
 * (https://prometheus.io/docs/alerting/latest/configuration/#webhook_config).
 *
 * <p>Receivers identify an alert by its labels or its fingerprint. So the labels name the incident, and whatever can change
 * during an incident is an annotation: its chains, and the member that sends.
 */
@NullMarked
record WebhookCall(NotifyTarget.Webhook target, Notice notice) implements ServiceCall {
    /** Go's zero time, which Alertmanager sends for an alert that has not ended. */
    private static final String NOT_ENDED = "0001-01-01T00:00:00Z";

    private static final int FINGERPRINT_DIGITS = 16;
    private static final Pattern WORD_START = Pattern.compile("(?:^|_)([a-z])");

    @Override
    public HttpRequest.Builder request() {
        HttpRequest.Builder request = ServiceCall.post(target.url(), body());
        target.bearerToken().ifPresent(token -> request.header("Authorization", "Bearer " + token));
        return request;
    }

    private ObjectNode body() {
        String status = notice.ended().isPresent() ? "resolved" : "firing";
        ObjectNode labels = labels();
        ObjectNode annotations = annotations();
        ObjectNode body = Json.LENIENT
                .createObjectNode()
                .put("version", "4")
                .put("groupKey", "{}:{incident=\"" + notice.incident() + "\"}")
                .put("truncatedAlerts", 0)
                .put("status", status)
                .put("receiver", "raftkms")
                .put("externalURL", "");
        body.set("groupLabels", labels);
        body.set("commonLabels", labels);
        body.set("commonAnnotations", annotations);
        ObjectNode alert = body.putArray("alerts")
                .addObject()
                .put("status", status)
                .put("startsAt", notice.began().toString())
                .put("endsAt", notice.ended().map(Instant::toString).orElse(NOT_ENDED))
                .put("generatorURL", "")
                .put(
                        "fingerprint",
                        Sha256.hex(labels.toString().getBytes(UTF_8)).substring(0, FINGERPRINT_DIGITS));
        alert.set("labels", labels);
        alert.set("annotations", annotations);
        return body;
    }

    private ObjectNode labels() {
        String name = WORD_START
                .matcher(notice.concern())
                .replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
        return Json.LENIENT
                .createObjectNode()
                .put("alertname", "Raftkms" + name)
                .put("severity", notice.severity() == Verdict.DOWN ? "critical" : "warning")
                .put("concern", notice.concern())
                .put("cluster", notice.cluster())
                .put("incident", notice.incident());
    }

    private ObjectNode annotations() {
        return Json.LENIENT
                .createObjectNode()
                .put("summary", MessageText.title(notice))
                .put("description", MessageText.lines(notice.text(), MessageText.MAX_DETAILS))
                .put("member", notice.member())
                .put("chains", MessageText.chains(notice));
    }

    @Override
    public Duration pause(Answer answer) {
        return Duration.ZERO;
    }

    @Override
    public String refusal(Answer answer) {
        return switch (answer.status()) {
            case 401, 403 -> "the receiver denies access; check bearer_token and url";
            case 404, 405, 410 -> "the receiver takes no POST request at this address; check url";
            default -> "the receiver has refused the message; check that it takes the body of Alertmanager's webhook";
        };
    }
}
