package io.raftkms.signer.config;

import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_BAD_VALUE;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.config.Section.Place;
import io.raftkms.signer.config.ValueTypes.HttpAddress;
import io.raftkms.signer.config.ValueTypes.ValueType;
import io.raftkms.signer.io.HttpHost;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The value types of {@link NotifyTables}. Unlike most of {@link ValueTypes}, they never quote a value that they refuse: a
 * token can be pasted into any setting.
 */
@NullMarked
final class NotifyValues {
    private static final int MAX_LENGTH = 4096;
    private static final String HTTPS = "`https` URL";
    private static final Function<String, String> HIDDEN = _ -> "\"...\"";

    /** Printable ASCII without spaces, which is safe in a request line and in a header. */
    private static final ValueType<String> WORD =
            ValueTypes.secret(MAX_LENGTH).then("text without spaces", NotifyValues::word, HIDDEN);

    static final ValueType<Verdict> SEVERITY = WORD.then(
            "one of `degraded`, `down`",
            NotifyValues::severity,
            severity -> '"' + severity.name().toLowerCase(Locale.ROOT) + '"');

    static final ValueType<String> BOT_TOKEN = WORD.then("text such as `123456:ABC-DEF`", NotifyValues::token, HIDDEN);

    private static final ValueType<String> CHAT_AS_TEXT =
            WORD.then("integer, or `@name` of a channel", NotifyValues::chat, HIDDEN);

    static final ValueType<String> CHAT_ID = new ValueType<>(
            CHAT_AS_TEXT.description(),
            (value, place) -> CHAT_AS_TEXT.reader().read(value instanceof Long id ? id.toString() : value, place),
            HIDDEN);

    static final ValueType<String> ROUTING_KEY = WORD.then("32 letters and digits", NotifyValues::routingKey, HIDDEN);

    static final ValueType<String> BEARER_TOKEN =
            ValueTypes.secret(MAX_LENGTH).then(WORD.description(), NotifyValues::bearerToken, HIDDEN);

    /** Of a server that operators often run themselves, in a private network. */
    static final ValueType<URI> URL = WORD.then("`http` or `https` URL", NotifyValues::url, URI::toString);

    static final ValueType<URI> HTTPS_URL = URL.then(HTTPS, NotifyValues::encrypted, URI::toString);
    static final ValueType<URI> BOT_API = HTTPS_URL.then(HTTPS, NotifyValues::botApi, URI::toString);
    static final ValueType<URI> DISCORD_URL = HTTPS_URL.then(HTTPS, NotifyValues::discord, URI::toString);

    private NotifyValues() {}

    private static Optional<String> word(String text, Place place) {
        if (text.isEmpty()) {
            return refuse(place, "is empty");
        }
        Optional<String> pasted = PastedCharacter.in(text);
        if (pasted.isPresent()) {
            return refuse(place, "contains " + pasted.get());
        }
        if (text.chars().anyMatch(Character::isWhitespace)) {
            return refuse(place, "contains a space or a line break");
        }
        return text.chars().allMatch(c -> c > ' ' && c <= '~')
                ? Optional.of(text)
                : refuse(place, "contains a character that is not printable ASCII");
    }

    /** In any case, because the status prints the verdict in capitals. */
    private static Optional<Verdict> severity(String text, Place place) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "degraded" -> Optional.of(Verdict.DEGRADED);
            case "down" -> Optional.of(Verdict.DOWN);
            default -> refuse(place, "must be \"degraded\" or \"down\"");
        };
    }

    private static Optional<String> token(String text, Place place) {
        if (text.matches("(?i)bot[0-9]+:.*")) {
            return refuse(place, "begins with \"bot\"; remove these three letters");
        }
        return text.matches("[0-9]+:[A-Za-z0-9_-]+")
                ? Optional.of(text)
                : refuse(place, "must be the whole token from @BotFather: a number, a colon, and the text after it");
    }

    private static Optional<String> chat(String text, Place place) {
        return text.matches("-?[1-9][0-9]{0,17}|@[A-Za-z][A-Za-z0-9_]{3,31}")
                ? Optional.of(text)
                : refuse(place, "must be the id of a chat, which is an integer, or \"@name\" for a public channel");
    }

    private static Optional<String> routingKey(String text, Place place) {
        return text.matches("[A-Za-z0-9]{32}")
                ? Optional.of(text)
                : refuse(place, "must be an integration key of 32 letters and digits, not a key of the REST API");
    }

    private static Optional<String> bearerToken(String text, Place place) {
        return text.toLowerCase(Locale.ROOT).startsWith("bearer ")
                ? refuse(place, "begins with \"Bearer\"; remove that word, because raftkms adds it")
                : word(text, place);
    }

    private static Optional<URI> url(String text, Place place) {
        if (!text.startsWith("https://") && !text.startsWith("http://")) {
            return refuse(place, "must begin with https:// or http://");
        }
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException _) {
            return refuse(place, "is not a valid URL; copy it again, and replace any placeholder in it");
        }
        if (url.getRawAuthority() != null && url.getRawAuthority().contains("@")) {
            return refuse(place, "must not contain a user name or password before the host");
        }
        if (url.getHost() == null || HttpHost.of(url).isEmpty()) {
            return refuse(place, "has no valid host and port; a host name has only letters, digits, hyphens and dots");
        }
        return url.getRawFragment() == null
                ? Optional.of(url)
                : refuse(place, "contains #, and the text after it would not be sent; remove it, or write %23");
    }

    private static Optional<URI> encrypted(URI url, Place place) {
        return HttpAddress.isSafe(url)
                ? Optional.of(url)
                : refuse(place, "needs https unless the server is on this host, because each request has a secret");
    }

    private static Optional<URI> botApi(URI url, Place place) {
        return url.getRawQuery() != null || url.getRawPath().matches(".*/bot([0-9]+:.*|/?)")
                ? refuse(place, "must be only the address of the server, without /bot, the token or a query")
                : Optional.of(URI.create(url.toString().replaceFirst("/+$", "")));
    }

    private static Optional<URI> discord(URI url, Place place) {
        if (url.getRawPath().matches(".*/webhooks/.*/(slack|github)/?")) {
            return refuse(place, "ends with /slack or /github, which select another format; remove that part");
        }
        boolean atDiscord = String.valueOf(url.getHost()).matches("(?i)(.*\\.)?discord(app)?\\.(com|gg)");
        return atDiscord && !url.getRawPath().matches("/api(/v[0-9]+)?/webhooks/[0-9]+/[^/]+/?")
                ? refuse(place, "is not the URL of a webhook; use \"Copy Webhook URL\" in the channel's integrations")
                : Optional.of(url);
    }

    private static <T> Optional<T> refuse(Place place, String text) {
        return place.refuse(CONFIGURATION_BAD_VALUE, text);
    }
}
