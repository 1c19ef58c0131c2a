package io.raftkms.signer.daemon.notify;

import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.io.Json;
import java.net.http.HttpRequest;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Posts to an incoming webhook of Slack (https://docs.slack.dev/messaging/sending-messages-using-incoming-webhooks). The
 * message is a {@code rich_text} block, whose text elements Slack does not parse. The field {@code text} is only for the
 * notification on the phone.
 */
@NullMarked
record SlackCall(NotifyTarget.Slack target, Notice notice) implements ServiceCall {
    /** The limit of a text object in a block. */
    private static final int MAX_TEXT = 3000;

    /** Slack allows one message a second. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Override
    public HttpRequest.Builder request() {
        String title = MessageText.title(notice);
        String text = MessageText.lines(notice.text(), MAX_TEXT - title.length());
        ObjectNode body = Json.LENIENT
                .createObjectNode()
                .put("text", escaped(title))
                .put("mrkdwn", false)
                .put("parse", "none")
                .put("unfurl_links", false)
                .put("unfurl_media", false);
        ArrayNode parts =
                body.putArray("blocks").addObject().put("type", "rich_text").putArray("elements");
        add(parts, "rich_text_section", title).putObject("style").put("bold", true);
        // Slack refuses an empty text element.
        if (!text.isEmpty()) {
            add(parts, "rich_text_preformatted", text);
        }
        return ServiceCall.post(target.url(), body);
    }

    private static ObjectNode add(ArrayNode parts, String type, String text) {
        ArrayNode elements = parts.addObject().put("type", type).putArray("elements");
        return elements.addObject().put("type", "text").put("text", text);
    }

    /** Mentions and links are in angle brackets. The title is cut first, so no entity is split. */
    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    @Override
    public Duration pause(Answer answer) {
        return PAUSE;
    }

    /** The body of a refusal is one of Slack's documented error codes. */
    @Override
    public String refusal(Answer answer) {
        return switch (answer.text()) {
            case "channel_is_archived", "channel_not_found" ->
                "the channel is archived or deleted; create a webhook for another channel";
            case "action_prohibited", "posting_to_general_channel_denied" ->
                "an admin of the workspace has restricted posting to this channel";
            case "invalid_payload", "invalid_blocks", "no_text" ->
                "Slack has refused the message; check that url is an incoming webhook, not a workflow";
            default -> "the webhook was removed or disabled, or url is wrong; copy the URL again from the Slack app";
        };
    }
}
