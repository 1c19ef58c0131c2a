package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.api.RevokeReport;
import io.raftkms.signer.admin.api.RevokeRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.relay.RelayProcess;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.RelayHome;
import io.raftkms.signer.operator.homes.RelayHome.RelayPlan;
import io.raftkms.signer.simulator.ChainDriver;
import io.raftkms.signer.simulator.ChainReport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members and a real relay in this process. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class RelayedMembersTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Tag("long")
    @Test
    void signsThroughARelayUntilItIsRevokedAlsoOnAMemberThatWasAway() throws Exception {
        try (TestValidators validators = new TestValidators(directory, 1);
                TestMembers members = new TestMembers(directory, 3, List.of())) {
            members.start(members.names());
            members.enrol();
            try (RelayProcess relay = relay(members, validators.addresses().get(0))) {
                validators.start();
                awaitReadiness(relay, "ready\n");
                members.stop("c");

                ChainReport report = new ChainDriver(
                                validators.nodes().get(0),
                                ChainDriver.Pace.perSecond(100),
                                ByteString.EMPTY,
                                Clock.systemUTC())
                        .run(1, 5, height -> {});

                assertThat(report.lost()).isEmpty();
                assertThat(report.signed()).isEqualTo(15);
                validators.assertNothingSignedTwice();
                assertThat(page(relay, "/metrics"))
                        .contains("kind=\"precommit\",outcome=\"signed\"", "raftkms_relay_links 1");
                try (AdminClient admin =
                        new AdminClient(members.configuration("a").admin().socket())) {
                    await().atMost(LIMIT).untilAsserted(() -> {
                        ClusterReport status = admin.get("/api/status", ClusterReport.class);
                        assertThat(status.sentence()).isEqualTo("SIGNING: test-chain at 5/0/precommit");
                        assertThat(status.relays())
                                .extracting(RelayReport::name)
                                .containsExactly("node");
                    });
                    RevokeReport revoked =
                            admin.post("/v1/relays/revoke", new RevokeRequest("node"), RevokeReport.class);
                    assertThat(revoked.stored()).contains("a");
                    assertThat(revoked.missing()).contains("c");
                }
                members.start(List.of("c"));
                await().atMost(LIMIT)
                        .until(() -> page(relay, "/readyz").split("relay node is revoked", -1).length == 4);
                assertThat(members.configuration("c").dataDirectory().resolve("revoked-relays"))
                        .hasContent("node");
            }
        }
    }

    /** A relay that knows only member a at first. */
    private RelayProcess relay(TestMembers members, String node) throws Exception {
        SecureRandom random = new SecureRandom();
        int port = members.configuration("a").cluster().orElseThrow().self().peerPort();
        RelayPlan plan = new RelayPlan(
                "node",
                List.of(new SocketAddressText("127.0.0.1", port)),
                List.of(new RelayHome.Node(TestMembers.CHAIN, node)),
                Duration.ofDays(1));
        Path file = directory.resolve("relay/relay.toml");
        RelayHome.write(
                AuthorityDirectory.open(directory.resolve("cluster/ca"), Clock.systemUTC(), random),
                plan,
                random,
                file.getParent());
        Files.writeString(file, Files.readString(file).replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:0\"\n"));
        return RelayProcess.start(
                ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(file)).configuration(),
                UpgradeFloor.VERSION,
                Clock.systemUTC(),
                random);
    }

    private static void awaitReadiness(RelayProcess relay, String text) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(page(relay, "/readyz")).isEqualTo(text));
    }

    private static String page(RelayProcess relay, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + relay.httpPort() + path))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
