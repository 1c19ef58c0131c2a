package io.raftkms.signer.daemon.notify;

import static io.raftkms.consensus.message.Verdict.DEGRADED;
import static io.raftkms.signer.daemon.notify.SampleNotices.BEGAN;
import static io.raftkms.signer.daemon.notify.SampleNotices.INCIDENT;
import static io.raftkms.signer.daemon.notify.SampleNotices.OPENED;
import static io.raftkms.signer.daemon.notify.SampleNotices.RESOLVED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The exact requests, and answers that are written byte by byte. */
class CourierWireTest {
    private static final String SECRET = "zqzq";
    private static final Notice WARNING = new Notice(
            "b-2", DEGRADED, "member_down", "c1", "kms-1", List.of(), "DEGRADED", "", BEGAN, Optional.empty());

    private final Courier courier = new Courier(Duration.ofMinutes(1), InstantSource.fixed(BEGAN));
    private ServerSocket server;
    private URI url;
    private volatile String head = "";
    private volatile String body = "";

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        url = URI.create("http://127.0.0.1:" + server.getLocalPort() + "/" + SECRET);
    }

    @AfterEach
    void stop() throws IOException {
        courier.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            30                            | PT30S
            0                             | PT0S
            1.5                           | PT1.5S
            3601                          | PT1H
            99999999999999999999999       | PT1H
            Sat, 09 Jan 2027 03:02:00 GMT | PT2M
            Sat, 09 Jan 2027 02:00:00 GMT | PT0S
            Fri, 31 Dec 9999 23:59:59 GMT | PT1H
            -5                            |
            NaN                           |
            zqzq                          |
            """)
    void readsRetryAfterInBothForms(String header, Duration expected) throws InterruptedException {
        assertThat(retryAfter(send(webhook(), OPENED, http(503, "", "Retry-After: " + header))))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void dateOfRetryAfterCountsFromTheClockOfTheServer() throws InterruptedException {
        String answer =
                http(429, "", "Date: Sat, 09 Jan 2027 01:00:00 GMT", "Retry-After: Sat, 09 Jan 2027 01:00:20 GMT");

        assertThat(retryAfter(send(webhook(), OPENED, answer))).contains(Duration.ofSeconds(20));
    }

    @Test
    void readsTheWaitFromTheBody() throws InterruptedException {
        assertThat(retryAfter(send(telegram("7"), OPENED, http(429, "{\"parameters\":{\"retry_after\":86400}}"))))
                .contains(Duration.ofHours(1));
        assertThat(retryAfter(send(discord(), OPENED, http(429, "{\"retry_after\":0.25}", "Retry-After: 250"))))
                .contains(Duration.ofMillis(250));
        assertThat(retryAfter(send(discord(), OPENED, http(429, "{\"retry_after\":2000}", "Retry-After: 2"))))
                .contains(Duration.ofSeconds(2));
        assertThat(retryAfter(send(discord(), OPENED, http(429, "[".repeat(100_000)))))
                .isEmpty();
    }

    @Test
    void pauseFollowsTheChatAndTheHeaders() throws InterruptedException {
        String ok = http(200, "{\"ok\":true}");
        String usedUp = http(200, "{}", "X-RateLimit-Remaining: 0", "X-RateLimit-Reset-After: 7.5");

        assertThat(send(telegram("7"), OPENED, ok)).isEqualTo(new Delivery.Sent(Duration.ofSeconds(1)));
        assertThat(send(telegram("-7"), OPENED, ok)).isEqualTo(new Delivery.Sent(Duration.ofSeconds(3)));
        assertThat(send(discord(), OPENED, usedUp)).isEqualTo(new Delivery.Sent(Duration.ofMillis(7500)));
    }

    @Test
    void successFromAnotherServerIsRefused() throws InterruptedException {
        String page = http(200, "<html>" + SECRET);

        assertThat(send(telegram("7"), OPENED, page)).isInstanceOf(Delivery.Refused.class);
        assertThat(send(pagerDuty(), OPENED, page)).isInstanceOf(Delivery.Refused.class);
    }

    @Test
    void refusalNamesTheNewIdOfAGroup() throws InterruptedException {
        Delivery delivery = send(telegram("-7"), OPENED, http(400, "{\"parameters\":{\"migrate_to_chat_id\":-1007}}"));

        assertThat(delivery).isInstanceOf(Delivery.Refused.class).asString().contains("-1007");
    }

    @ParameterizedTest
    @CsvSource({
        "OK, true",
        "OK (rate limited), true",
        "OK (not found), false",
        "{\"ok\":true}, true",
        "{\"ok\":false}, false"
    })
    void heartbeatFailsIfTheServiceHasNoSuchCheck(String answer, boolean sent) throws InterruptedException {
        answerOnce(http(200, answer));

        assertThat(courier.beat(new NotifyTarget.Heartbeat("heartbeat", URI.create(url + "?status=up&ping="))))
                .isInstanceOf(sent ? Delivery.Sent.class : Delivery.Refused.class);
        assertThat(head).startsWith("GET /zqzq?status=up&ping= ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "zqzq\r\n\r\n",
                "HTTP/1.1 zqzq\r\n\r\n",
                "HTTP/1.1 200 OK\r\nzqzq zqzq: 1\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: zqzq\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nzqzq",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzqzq\r\n"
            })
    void brokenAnswerIsTriedLater(String answer) throws InterruptedException {
        assertThat(send(webhook(), OPENED, answer)).isInstanceOf(Delivery.Later.class);
    }

    @Test
    void answerIsReadOnlyUpToItsLimit() throws InterruptedException {
        assertThat(send(webhook(), OPENED, http(200, "x".repeat(Courier.MAX_ANSWER))))
                .isInstanceOf(Delivery.Sent.class);
        assertThat(send(webhook(), OPENED, http(200, "x".repeat(Courier.MAX_ANSWER + 1))))
                .isInstanceOf(Delivery.Later.class);
    }

    @Test
    void serverWithoutTlsIsTriedLater() throws Exception {
        url = URI.create(url.toString().replace("http:", "https:"));
        FutureTask<Delivery> delivery = new FutureTask<>(() -> courier.send(webhook(), OPENED));
        Thread.ofVirtual().start(delivery);

        try (Socket client = server.accept()) {
            client.getOutputStream().write(http(400, SECRET).getBytes(UTF_8));
            client.shutdownOutput();

            assertThat(delivery.get())
                    .isInstanceOf(Delivery.Later.class)
                    .asString()
                    .doesNotContain(SECRET);
        }
    }

    @Test
    void requestThatCannotBeBuiltShowsNoSecret() throws InterruptedException {
        NotifyTarget broken = new NotifyTarget.Webhook("webhook", DEGRADED, url, Optional.of(SECRET + "\n"));

        assertThat(courier.send(broken, OPENED))
                .isInstanceOf(Delivery.Later.class)
                .asString()
                .doesNotContain(SECRET);
    }

    @Test
    void interruptEndsTheWait() throws IOException {
        FutureTask<Delivery> delivery = new FutureTask<>(() -> courier.send(webhook(), OPENED));
        Thread sender = Thread.ofVirtual().start(delivery);

        try (Socket _ = server.accept()) {
            sender.interrupt();

            assertThatThrownBy(delivery::get).hasCauseInstanceOf(InterruptedException.class);
        }
    }

    @Test
    void discordKeepsTheThreadAndAlwaysConfirms() throws InterruptedException {
        url = URI.create(url + "?wait=false&thread_id=5");

        send(discord(), OPENED, http(200, "{}"));

        assertThat(head).startsWith("POST /zqzq?thread_id=5&wait=true ");
    }

    @Test
    void pagerDutyGetsTheSeverityOfTheIncident() throws Exception {
        assertThat(sent(pagerDuty(), OPENED).at("/payload/severity").asString()).isEqualTo("critical");
        assertThat(sent(pagerDuty(), WARNING).at("/payload/severity").asString())
                .isEqualTo("warning");
    }

    @Test
    void webhookIdentifiesAnIncidentByLabelsThatNeverChange() throws Exception {
        JsonNode opened = sent(webhook(), OPENED).at("/alerts/0");
        JsonNode resolved = sent(webhook(), RESOLVED).at("/alerts/0");
        JsonNode other = sent(webhook(), WARNING).at("/alerts/0");

        assertThat(opened.get("labels"))
                .isEqualTo(resolved.get("labels"))
                .isEqualTo(Json.LENIENT
                        .createObjectNode()
                        .put("alertname", "RaftkmsNotSigning")
                        .put("severity", "critical")
                        .put("concern", "not_signing")
                        .put("cluster", "c1")
                        .put("incident", INCIDENT));
        assertThat(opened.get("fingerprint"))
                .isEqualTo(resolved.get("fingerprint"))
                .isNotEqualTo(other.get("fingerprint"));
        assertThat(other.at("/labels/severity").asString()).isEqualTo("warning");
        assertThat(resolved.at("/annotations/chains").asString()).isEqualTo("cosmoshub-4, osmosis-1");
        assertThat(resolved.get("endsAt").asString()).isEqualTo("2027-01-09T03:01:30Z");
        assertThat(head).doesNotContainIgnoringCase("Authorization");
    }

    private NotifyTarget telegram(String chat) {
        return new NotifyTarget.Telegram("telegram", DEGRADED, url, "1:" + SECRET, chat);
    }

    private NotifyTarget discord() {
        return new NotifyTarget.Discord("discord", DEGRADED, url);
    }

    private NotifyTarget pagerDuty() {
        return new NotifyTarget.PagerDuty("pagerduty", DEGRADED, url, SECRET.repeat(8));
    }

    private NotifyTarget webhook() {
        return new NotifyTarget.Webhook("webhook", DEGRADED, url, Optional.empty());
    }

    private static Optional<Duration> retryAfter(Delivery delivery) {
        assertThat(delivery).isInstanceOf(Delivery.Later.class);
        return ((Delivery.Later) delivery).retryAfter();
    }

    private JsonNode sent(NotifyTarget target, Notice notice) throws IOException, InterruptedException {
        assertThat(send(target, notice, http(202, ""))).isInstanceOf(Delivery.Sent.class);
        return Json.LENIENT.readTree(body);
    }

    private Delivery send(NotifyTarget target, Notice notice, String answer) throws InterruptedException {
        answerOnce(answer);
        Delivery delivery = courier.send(target, notice);
        assertThat(delivery.toString()).doesNotContain(SECRET, "127.0.0.1");
        return delivery;
    }

    private static String http(int status, String body, String... headers) {
        StringBuilder answer = new StringBuilder("HTTP/1.1 " + status + " " + SECRET + "\r\nConnection: close\r\n");
        List.of(headers).forEach(header -> answer.append(header).append("\r\n"));
        return answer + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private void answerOnce(String answer) {
        Thread.ofVirtual().start(() -> {
            try (Socket client = server.accept()) {
                readRequest(client.getInputStream());
                client.getOutputStream().write(answer.getBytes(UTF_8));
            } catch (IOException _) {
                // The client has hung up, and the test judges its result.
            }
        });
    }

    private void readRequest(InputStream in) throws IOException {
        StringBuilder lines = new StringBuilder();
        while (lines.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the request is incomplete");
            }
            lines.append((char) next);
        }
        Matcher length = Pattern.compile("(?i)Content-Length: ([0-9]+)").matcher(lines);
        head = lines.toString();
        body = new String(in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0), UTF_8);
    }
}
