package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.admin.AdminServer;
import io.raftkms.signer.operator.homes.SingleMemberHome;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a member can say before it runs, and what it can do without. */
@Timeout(120)
class ClockAtStartTest {
    @TempDir
    private Path home;

    private Configuration configuration;

    @BeforeEach
    void makeAHome() throws IOException {
        Path file = Files.writeString(home.resolve("raftkms.toml"), "[http]\nlisten = \"127.0.0.1:0\"\n");
        new SingleMemberHome(Clock.systemUTC(), new SecureRandom())
                .addMembership(home, "single-test", new MemberId("a", "0000000000000001"));
        configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
    }

    @Test
    void aStartIn1970GoesOnOnceTheClockIsRightAndSaysWhyItWaits() {
        AtomicReference<Instant> shown = new AtomicReference<>(Instant.EPOCH);
        Clock clock = ((InstantSource) shown::get).withZone(ZoneOffset.UTC);
        CompletableFuture<Void> start =
                CompletableFuture.runAsync(() -> ClockWatch.awaitValidCertificate(configuration, clock));

        try (AdminClient command = new AdminClient(configuration.admin().socket())) {
            await().until(() -> Files.exists(configuration.admin().socket()));
            assertThatThrownBy(() -> command.get("/api/status", ClusterReport.class))
                    .isInstanceOf(CommandException.class)
                    .hasMessageContaining(MessageCode.TLS_NOT_YET_VALID.code())
                    .hasMessageContaining("1970-01-01T00:00:00Z");
            assertThat(start).isNotDone();
        }
        shown.set(Instant.now());

        start.join();
        assertThat(configuration.admin().socket()).doesNotExist();
    }

    @Test
    void aRightClockDelaysNothing() {
        ClockWatch.awaitValidCertificate(configuration, Clock.systemUTC());

        assertThat(configuration.admin().socket()).doesNotExist();
    }

    @Test
    void onlyAnHttpPortThatWasChosenIsWorthAnEnd() throws IOException {
        CommandException why = new CommandException(MessageCode.TLS_NOT_YET_VALID, "not yet");
        Vertx vertx = AdminTransport.vertx();
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            SocketAddressText taken = new SocketAddressText("127.0.0.1", other.getLocalPort());
            try (AdminServer admin = AdminServer.notYet(vertx, why)) {
                assertThat(admin.listenHttp(taken, false, "listen")).isNotEqualTo(taken.port());
                assertThatThrownBy(() -> admin.listenHttp(taken, true, "listen"))
                        .hasMessageContaining(MessageCode.PORT_IN_USE.code());
            }
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }
}
