package io.raftkms.signer.daemon.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.ReportedIncident;
import io.raftkms.signer.admin.report.SampleCluster;
import io.raftkms.signer.config.NotifyFile;
import io.raftkms.signer.config.NotifyTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SenderTest {
    private static final Situation LEADS = Situation.of(new SampleCluster(1).report(), true, Set.of());

    @AutoClose
    private final StandInServices services = new StandInServices();

    @AutoClose
    private final Courier courier = new Courier();

    private final IncidentBook book = new IncidentBook(InstantSource.fixed(Instant.EPOCH));
    private long nanos;

    @TempDir
    private Path home;

    @Test
    void failingTargetIsReportedUntilItHasAcceptedTheMessage() throws Exception {
        Sender sender = sender("webhook");
        open("one");
        services.failWith("webhook", 500);

        run(sender, Sender.FIRST_RETRY, LEADS);
        assertThat(sender.warning()).isEmpty();
        run(sender, Sender.LAST_RETRY, LEADS);
        assertThat(sender.warning()).isPresent();

        services.heal("webhook");
        run(sender, Sender.LAST_RETRY.multipliedBy(2), LEADS);
        assertThat(sender.warning()).isEmpty();
        assertThat(services.received("webhook")).hasSize(1);
    }

    @Test
    void warningOfAFormerLeaderEndsByItself() throws Exception {
        Sender sender = sender("heartbeat");
        services.failWith("heartbeat", 404);
        run(sender, Sender.LAST_RETRY, LEADS);
        assertThat(sender.warning()).isPresent();

        run(sender, Sender.WARNS_FOR.plus(Sender.LAST_RETRY), leaderless());

        assertThat(sender.warning()).isEmpty();
    }

    @Test
    void onlyALeaderRequestsTheHeartbeat() throws Exception {
        Sender sender = sender("heartbeat");

        run(sender, Sender.HEARTBEAT.multipliedBy(2), LEADS);
        run(sender, Sender.HEARTBEAT.multipliedBy(2), leaderless());

        assertThat(services.received("heartbeat")).hasSize(2);
    }

    private static Situation leaderless() {
        return Situation.of(new SampleCluster(1).loseLeader().report(), true, Set.of());
    }

    private void run(Sender sender, Duration time, Situation now) throws InterruptedException {
        for (long second = 0; second < time.toSeconds(); second++) {
            sender.step(now);
            nanos += Duration.ofSeconds(1).toNanos();
        }
    }

    private void open(String id) {
        ReportedIncident.Message message = new ReportedIncident.Message(1, "x", "DOWN: x", "y", List.of());
        book.merge(new ReportedIncident(
                id, 0, Verdict.DOWN, "jailed", 0, Map.of(id, ""), Set.of(), Map.of(), message, Map.of()));
    }

    private Sender sender(String service) throws IOException {
        Path file = Files.writeString(home.resolve(NotifyFile.NAME), services.notifyToml());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        NotifyTarget target = NotifyFile.read(home).stream()
                .filter(one -> one.name().equals(service))
                .findFirst()
                .orElseThrow();
        return new Sender(target, courier, book, SenderTest::notice, () -> nanos);
    }

    private static Notice notice(ReportedIncident incident) {
        return new Notice(
                incident.id(),
                Verdict.DOWN,
                "jailed",
                "c",
                "a",
                List.of(),
                "DOWN: x",
                "y",
                Instant.EPOCH,
                Optional.empty());
    }
}
