package io.raftkms.signer.daemon.notify;

import static io.raftkms.signer.daemon.notify.SampleNotices.INCIDENT;
import static io.raftkms.signer.daemon.notify.SampleNotices.OPENED;
import static io.raftkms.signer.daemon.notify.SampleNotices.RESOLVED;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.config.NotifyFile;
import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.daemon.notify.StandInServices.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From notify.toml to the stand-ins of the services, whose clock only the tests advance. */
class CourierTest {
    static final List<String> SERVICES = List.of("telegram", "discord", "slack", "pagerduty", "webhook");

    private final AtomicReference<Instant> now = new AtomicReference<>(SampleNotices.BEGAN);
    private final StandInServices services = new StandInServices(now::get);
    private final Courier courier = new Courier(Duration.ofMinutes(1), InstantSource.system());
    private List<NotifyTarget> targets;

    @TempDir
    private Path home;

    @BeforeEach
    void configure() throws IOException {
        targets = read(services.notifyToml());
    }

    @AfterEach
    void stop() {
        courier.close();
        services.close();
    }

    @ParameterizedTest
    @FieldSource("SERVICES")
    void readerSeesTheIncidentAndItsEndUnchanged(String service) throws InterruptedException {
        assertThat(attempt(target(service), OPENED)).isInstanceOf(Delivery.Sent.class);
        assertThat(attempt(target(service), RESOLVED)).isInstanceOf(Delivery.Sent.class);

        String incident = service.matches("pagerduty|webhook") ? INCIDENT : "";
        assertThat(services.received(service))
                .containsExactly(
                        new Received(now.get(), false, incident, OPENED.title() + "\n" + OPENED.text()),
                        new Received(now.get(), true, incident, RESOLVED.title() + "\n" + RESOLVED.text()));
        assertThat(services.violations()).isEmpty();
    }

    @Test
    void heartbeatIsRequestedAndTakesNoMessage() throws InterruptedException {
        assertThat(attempt(target("heartbeat"), OPENED)).isInstanceOf(Delivery.Sent.class);
        assertThat(courier.send(target("heartbeat"), OPENED)).isInstanceOf(Delivery.Refused.class);

        assertThat(services.received("heartbeat")).hasSize(1);
    }

    @ParameterizedTest
    @FieldSource("SERVICES")
    void hostileAndHugeTextsStayTextWithinTheLimits(String service) throws InterruptedException {
        List<String> texts = List.of(
                "@everyone @here <!channel> <@U1> <@&1> @user /start #tag [a](https://a.example) <https://a.example|a>",
                "```\n@everyone\n```` `\u200b`` *a* _b_ ~c~ ||d|| <b>e</b> &amp; \\ \" ``",
                "`",
                "&",
                "<",
                "😀",
                "x😀",
                "語",
                "\"\\\n",
                "\ud83d",
                "\0\u001b\u202e",
                " \n");
        for (String text : texts) {
            for (String sized : List.of(text, text.repeat(40_000 / text.length()))) {
                now.set(now.get().plusSeconds(60));

                Delivery delivery = attempt(target(service), SampleNotices.with("DOWN: " + sized, sized));

                assertThat(services.violations()).isEmpty();
                assertThat(delivery).isInstanceOf(Delivery.Sent.class);
            }
        }
        assertThat(services.received(service))
                .allMatch(message -> message.text().startsWith("DOWN:"));
    }

    @ParameterizedTest
    @FieldSource("SERVICES")
    void senderThatKeepsThePauseNeverMeetsTheRateLimit(String service) throws InterruptedException {
        int messages = service.equals("pagerduty") ? 125 : 35;
        for (int i = 0; i < messages; i++) {
            if (attempt(target(service), OPENED) instanceof Delivery.Sent(Duration pause)) {
                now.set(now.get().plus(pause));
            }
        }

        assertThat(services.received(service)).hasSize(messages);
    }

    @ParameterizedTest
    @ValueSource(strings = {"telegram", "discord", "slack"})
    void burstIsToldHowLongToWait(String service) throws InterruptedException {
        for (int i = 0; i < 5; i++) {
            attempt(target(service), OPENED);
        }

        Delivery.Later later = (Delivery.Later) attempt(target(service), OPENED);
        now.set(now.get().plus(later.retryAfter().orElseThrow()));

        assertThat(attempt(target(service), OPENED)).isInstanceOf(Delivery.Sent.class);
        assertThat(services.violations()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {408, 429, 500, 502, 503})
    void temporaryFailureIsTriedLater(int status) throws InterruptedException {
        for (NotifyTarget target : targets) {
            services.failWith(target.name(), status);
            assertThat(attempt(target, OPENED)).isInstanceOf(Delivery.Later.class);

            services.heal(target.name());
            assertThat(attempt(target, OPENED)).isInstanceOf(Delivery.Sent.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 302, 303, 307, 308, 400, 401, 403, 404, 405, 407, 410, 413})
    void redirectOrClientErrorIsRefused(int status) throws InterruptedException {
        for (NotifyTarget target : targets) {
            services.failWith(target.name(), status);

            assertThat(attempt(target, OPENED))
                    .isInstanceOfSatisfying(
                            Delivery.Refused.class,
                            refused -> assertThat(refused.cause()).contains(Integer.toString(status)));
        }
        assertThat(services.violations()).isEmpty();
    }

    @Test
    void unknownTokenIsRefused() throws IOException, InterruptedException {
        String toml = services.notifyToml();
        for (String secret : services.secrets()) {
            toml = toml.replace(secret, "X" + secret.substring(1));
        }

        for (NotifyTarget target : read(toml)) {
            assertThat(attempt(target, OPENED)).isInstanceOf(Delivery.Refused.class);
        }
        assertThat(services.violations()).hasSameSizeAs(targets);
    }

    @Test
    void hangingServiceEndsAtTheLimit() throws InterruptedException {
        services.hang("slack");

        try (Courier impatient = new Courier(Duration.ofMillis(300), InstantSource.system())) {
            assertThat(impatient.send(target("slack"), OPENED))
                    .isInstanceOfSatisfying(
                            Delivery.Later.class,
                            later -> assertThat(later.retryAfter()).isEqualTo(Optional.empty()));
        }
        assertThat(services.received("slack")).isEmpty();
    }

    @Test
    void hangingServiceDelaysNoOtherThread() throws Exception {
        services.hang("slack");
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Future<Delivery> hanging = threads.submit(() -> attempt(target("slack"), OPENED));
            Callable<Delivery> other = () -> attempt(target("webhook"), OPENED);

            for (Future<Delivery> delivery : threads.invokeAll(Collections.nCopies(8, other))) {
                assertThat(delivery.get()).isInstanceOf(Delivery.Sent.class);
            }
            assertThat(hanging).isNotDone();

            courier.close();
            assertThat(hanging.get()).isInstanceOf(Delivery.Later.class);
        }
        assertThat(attempt(target("webhook"), OPENED)).isInstanceOf(Delivery.Later.class);
        assertThat(services.received("webhook")).hasSize(8);
    }

    private Delivery attempt(NotifyTarget target, Notice notice) throws InterruptedException {
        Delivery delivery = target instanceof NotifyTarget.Heartbeat heartbeat
                ? courier.beat(heartbeat)
                : courier.send(target, notice);
        assertThat(delivery + " " + target).doesNotContain(services.secrets());
        return delivery;
    }

    private NotifyTarget target(String name) {
        return targets.stream()
                .filter(target -> target.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private List<NotifyTarget> read(String toml) throws IOException {
        Path file = Files.writeString(home.resolve(NotifyFile.NAME), toml);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return NotifyFile.read(home);
    }
}
