package io.raftkms.signer.devices.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.KeySettings.AwsKmsSettings;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/** AWS refuses requests whose time is five minutes away from its own. Here, a fake is an hour ahead of this host. */
class AwsClockTest {
    private static final Duration AHEAD = Duration.ofHours(1);
    private static final Duration ALLOWED = Duration.ofMinutes(5);
    private static final DateTimeFormatter OF_REQUESTS =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmssX").withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter OF_ANSWERS = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private final RecordedKey key = new RecordedKey(1);
    private final AtomicInteger refused = new AtomicInteger();
    private final Vertx vertx = Vertx.vertx();
    private HttpServer aws;

    @BeforeEach
    void start() {
        aws = vertx.createHttpServer()
                .requestHandler(this::answer)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    @AfterEach
    void stop() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void opensTheKeyThoughTheClockOfThisHostIsWrong() throws Exception {
        KeyUse use = new KeyUse("k", List.of("c-1"), Optional.empty());
        URI endpoint = URI.create("http://127.0.0.1:" + aws.actualPort());
        AwsKmsSettings settings = new AwsKmsSettings(use, "k", Optional.of("eu-central-1"), Optional.of(endpoint));
        StaticCredentialsProvider fake =
                StaticCredentialsProvider.create(AwsBasicCredentials.create("AKIDEXAMPLE", "secret"));

        try (AwsKmsDevice device = new AwsKmsDevice(settings, () -> fake, Duration.ofSeconds(60))) {
            assertThat(device.open()).isEqualTo(key.publicKey());
        }

        assertThat(refused).hasValue(1);
    }

    private void answer(HttpServerRequest request) {
        Instant now = Instant.now().plus(AHEAD);
        Instant asked = OF_REQUESTS.parse(request.getHeader("X-Amz-Date"), Instant::from);
        boolean inTime = Duration.between(asked, now).abs().compareTo(ALLOWED) <= 0;
        if (!inTime) {
            refused.incrementAndGet();
        }
        request.response()
                .putHeader("Date", OF_ANSWERS.format(now))
                .setStatusCode(inTime ? 200 : 400)
                .end(
                        inTime
                                ? publicKey()
                                : "{\"__type\":\"InvalidSignatureException\",\"message\":\"Signature expired\"}");
    }

    private String publicKey() {
        Buffer der = Buffer.buffer(Base64.getDecoder().decode("MCowBQYDK2VwAyEA"))
                .appendBytes(key.publicKey().bytes().toByteArray());
        return "{\"KeyId\":\"arn:k\",\"KeySpec\":\"ECC_NIST_EDWARDS25519\",\"PublicKey\":\""
                + Base64.getEncoder().encodeToString(der.getBytes()) + "\"}";
    }
}
