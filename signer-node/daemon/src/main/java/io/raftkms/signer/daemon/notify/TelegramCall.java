package io.raftkms.signer.daemon.notify;

import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.io.Json;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.node.ObjectNode;

/**
 * The method {@code sendMessage} of Telegram's Bot API (https://core.telegram.org/bots/api#sendmessage).
 *
 * <p>Even in plain text, Telegram turns {@code @name}, {@code /command} and addresses into entities. It does not do that
 * inside a {@code pre} entity, so one covers the whole message. Without a {@code parse_mode}, nothing needs escaping.
 */
@NullMarked
record TelegramCall(NotifyTarget.Telegram target, Notice notice) implements ServiceCall {
    private static final int MAX_TEXT = 4096;

    /** The Bot FAQ allows one message a second in a chat, and 20 a minute in a group. */
    private static final Duration CHAT_PAUSE = Duration.ofSeconds(1);

    private static final Duration GROUP_PAUSE = Duration.ofSeconds(3);

    @Override
    public HttpRequest.Builder request() {
        String text = MessageText.whole(notice, MAX_TEXT);
        ObjectNode body =
                Json.LENIENT.createObjectNode().put("chat_id", target.chatId()).put("text", text);
        // Telegram counts the length of an entity in UTF-16 units, as Java does.
        body.putArray("entities")
                .addObject()
                .put("type", "pre")
                .put("offset", 0)
                .put("length", text.length());
        body.putObject("link_preview_options").put("is_disabled", true);
        return ServiceCall.post(URI.create(target.apiUrl() + "/bot" + target.token() + "/sendMessage"), body);
    }

    @Override
    public boolean isAccepted(Answer answer) {
        return answer.json().path("ok").booleanValue(false);
    }

    @Override
    public Duration pause(Answer answer) {
        boolean isPrivate = Character.isDigit(target.chatId().charAt(0));
        return isPrivate ? CHAT_PAUSE : GROUP_PAUSE;
    }

    @Override
    public Optional<Duration> retryAfter(Answer answer) {
        return Answer.seconds(answer.json().at("/parameters/retry_after").asString(""));
    }

    @Override
    public String refusal(Answer answer) {
        long supergroup = answer.json().at("/parameters/migrate_to_chat_id").longValue(0);
        if (supergroup < 0) {
            return "the group has become a supergroup; set chat_id = " + supergroup;
        }
        return switch (answer.status()) {
            case 400 ->
                "Telegram does not know the chat, or the bot may not write in it; check chat_id, and start a chat"
                        + " with the bot or add it to the group";
            case 401 -> "the token is wrong or revoked; copy it again from @BotFather";
            case 403 -> "the bot is blocked, or is not in the chat; start a chat with the bot or add it to the group";
            case 404 -> "Telegram does not know the bot; check token and api_url";
            default -> "this is not an answer of Telegram's Bot API; check api_url";
        };
    }
}
