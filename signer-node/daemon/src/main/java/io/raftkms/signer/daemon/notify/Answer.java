package io.raftkms.signer.daemon.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkms.signer.io.Json;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The answer of a service. It may repeat a token, so its text is compared and never shown. */
@NullMarked
record Answer(int status, HttpHeaders headers, String text) {
    static final int TOO_MANY_REQUESTS = 429;

    private static final int REQUEST_TIMEOUT = 408;

    /** A wrong number must not silence a target for long. */
    private static final Duration MAX_WAIT = Duration.ofHours(1);

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,40}(?:\\.[0-9]{1,40})?(?:E-?[0-9]{1,3})?");

    static Answer of(HttpResponse<byte[]> response) {
        return new Answer(response.statusCode(), response.headers(), new String(response.body(), UTF_8).strip());
    }

    boolean isSuccess() {
        return status / 100 == 2;
    }

    boolean isRedirect() {
        return status / 100 == 3;
    }

    boolean isTemporary() {
        return status == TOO_MANY_REQUESTS || status == REQUEST_TIMEOUT || status / 100 == 5;
    }

    /** A missing node if the body is not JSON. */
    JsonNode json() {
        try {
            return Json.LENIENT.readTree(text);
        } catch (JacksonException _) {
            return MissingNode.getInstance();
        }
    }

    /** Empty text if the header is absent. */
    String header(String name) {
        return headers.firstValue(name).orElse("");
    }

    /**
     * The header {@code Retry-After}, which is a number of seconds or a date (RFC 9110, section 10.2.3). A date counts from
     * the server's own {@code Date}, if it has sent one, because the clocks may differ.
     */
    Optional<Duration> retryAfter(Instant now) {
        String value = header("Retry-After");
        return seconds(value)
                .or(() -> date(value)
                        .map(until ->
                                capped(Duration.between(date(header("Date")).orElse(now), until))));
    }

    /** A number of seconds, which may have a fraction; empty for any other text. */
    static Optional<Duration> seconds(String number) {
        if (!SECONDS.matcher(number).matches()) {
            return Optional.empty();
        }
        return Optional.of(capped(Duration.ofMillis((long) Math.ceil(Double.parseDouble(number) * 1000))));
    }

    private static Optional<Instant> date(String value) {
        try {
            return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static Duration capped(Duration wait) {
        if (wait.isNegative()) {
            return Duration.ZERO;
        }
        return wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait;
    }

    @Override
    public String toString() {
        return "HTTP " + status;
    }
}
