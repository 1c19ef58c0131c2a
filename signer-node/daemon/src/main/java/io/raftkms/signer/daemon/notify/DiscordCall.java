package io.raftkms.signer.daemon.notify;

import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.io.Json;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.node.ObjectNode;

/**
 * Executes a Discord webhook (https://discord.com/developers/docs/resources/webhook#execute-webhook). Discord has no plain
 * text, so the message is one code block, in which neither Markdown nor a link has an effect.
 */
@NullMarked
record DiscordCall(NotifyTarget.Discord target, Notice notice) implements ServiceCall {
    private static final int MAX_CONTENT = 2000;
    private static final int SUPPRESS_EMBEDS = 1 << 2;
    private static final String OPEN = "```\n";
    private static final String CLOSE = "\n```";

    /** It would end the block, and cannot be escaped. */
    private static final Pattern FENCE = Pattern.compile("`{3,}");

    /** Discord documents no fixed rate for a webhook. Its headers say when a longer pause is needed. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    @Override
    public HttpRequest.Builder request() {
        String text = MessageText.whole(notice, MAX_CONTENT - OPEN.length() - CLOSE.length());
        String inBlock = FENCE.matcher(text).replaceAll(fence -> "'".repeat(fence.end() - fence.start()));
        ObjectNode body = Json.LENIENT
                .createObjectNode()
                .put("content", OPEN + inBlock + CLOSE)
                .put("flags", SUPPRESS_EMBEDS);
        body.putObject("allowed_mentions").putArray("parse");
        return ServiceCall.post(confirmed(target.url()), body);
    }

    /** Without {@code wait=true}, Discord reports success even for a message that it does not save. */
    private static URI confirmed(URI url) {
        String[] parts = url.toString().split("\\?", 2);
        StringJoiner query = new StringJoiner("&", parts[0] + "?", "");
        for (String parameter : (parts.length == 1 ? "" : parts[1]).split("&", -1)) {
            if (!parameter.isEmpty() && !parameter.startsWith("wait=")) {
                query.add(parameter);
            }
        }
        return URI.create(query.add("wait=true").toString());
    }

    @Override
    public Duration pause(Answer answer) {
        if (!answer.header("X-RateLimit-Remaining").equals("0")) {
            return PAUSE;
        }
        return Answer.seconds(answer.header("X-RateLimit-Reset-After"))
                .filter(reset -> reset.compareTo(PAUSE) > 0)
                .orElse(PAUSE);
    }

    @Override
    public Optional<Duration> retryAfter(Answer answer) {
        return Answer.seconds(answer.json().path("retry_after").asString(""));
    }

    @Override
    public String refusal(Answer answer) {
        return switch (answer.status()) {
            case 400 ->
                "Discord has refused the message; for a forum channel, add ?thread_id= and a thread's id to url";
            case 401, 404 ->
                "the webhook was deleted, or url is wrong; copy the URL again from the channel's integrations";
            case 403 -> "the webhook may not post there, or Discord blocks the address of this host";
            default -> "url is probably not a Discord webhook";
        };
    }
}
