package io.raftkms.signer.daemon.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;

/** One request in the form of a service, and the meaning of its answers. {@link Courier} knows what all services share. */
@NullMarked
interface ServiceCall {
    HttpRequest.Builder request();

    /** The least time before the next request, after this one was accepted. */
    Duration pause(Answer answer);

    /** What a refusal usually means, and what to do. It never quotes the answer, which may repeat a token. */
    String refusal(Answer answer);

    /** Whether an answer with a status of 2xx means success. */
    default boolean isAccepted(Answer answer) {
        return true;
    }

    /** The wait that the body of a failure asks for. */
    default Optional<Duration> retryAfter(Answer answer) {
        return Optional.empty();
    }

    static HttpRequest.Builder post(URI url, JsonNode body) {
        return HttpRequest.newBuilder(url)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString(), UTF_8));
    }
}
