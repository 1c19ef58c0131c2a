package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** {@code drill site} on a cluster of processes while its validator node asks for signatures. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class SiteDrillLifecycle {
    private static final int RATE = 20;
    private static final int REFUSED = 22;

    @RegisterExtension
    final TestValidator validator = new TestValidator("sites-1");

    @Test
    void otherSitesSignWhileThatOfTheLeaderIsSilentAndTheReportSaysSo() throws Exception {
        ProcessCluster cluster = ThreeSites.running(validator);
        cluster.transferTo(cluster.member("a"));
        try (Load load = Load.steady(validator, 1, false)) {
            Program.Outcome drill =
                    validator.program().run(LIMIT.multipliedBy(2), drill(cluster.member("b"), "fra", 20));

            assertThat(drill.exitCode()).as(drill.output() + drill.errors()).isIn(0, 25);
            JsonNode report = new ObjectMapper()
                    .readTree(validator.directory().resolve("fra.json").toFile());
            assertThat(report.path("verdict").asString()).isIn("held", "late");
            assertThat(report.path("silent_members")).map(JsonNode::asString).containsExactly("a");
            assertThat(report.at("/outage/to").asString()).isEqualTo("b");
            assertThat(report.at("/outage/signed_while_away").asLong()).isPositive();
            assertThat(cluster.member("a").command("audit", "export")).contains("/v1/drill/site?site=fra&seconds=20");
            load.awaitMore(RATE);
            load.stop();
            assertThat(validator.judge(load.observations()).violations()).isEmpty();
        }
        cluster.awaitEqualLedgers(LIMIT);
    }

    @Test
    void siteComesBackAlthoughTheCommandWasKilled() throws Exception {
        ProcessCluster cluster = ThreeSites.running(validator);
        Member silent = cluster.member("a");
        Member watching = cluster.member("b");
        try (Load load = Load.steady(validator, 1, false);
                ChildProcess command = ChildProcess.start(
                        "drill",
                        validator.program().serving(drill(watching, "fra", 60)),
                        validator.directory().resolve("drill.log"))) {
            silent.awaitSaid("site fra goes silent for 60 s", LIMIT);
            command.kill9();

            // The silence begins a moment after its announcement.
            Awaitility.await("the silence")
                    .atMost(LIMIT)
                    .untilAsserted(() -> assertThat(watching.command("cluster", "status"))
                            .contains("WARNING: drill: site fra (a) is silent for another")
                            .containsPattern("(?m)^a +no answer"));
            assertThat(silent.status().cause()).contains("silent for a drill of site fra");
            assertNeitherAnswersNorCloses(silent, "raft_port");
            assertNeitherAnswersNorCloses(silent, "peer_port");
            load.awaitMore(RATE);

            silent.awaitSaid("this member is no longer silent", LIMIT);
            cluster.awaitReady(LIMIT);
            assertThat(watching.command("cluster", "status")).doesNotContain("drill:");
            watching.process().kill9();
            load.awaitMore(RATE);
            load.stop();
            assertThat(validator.judge(load.observations()).violations()).isEmpty();
        }
    }

    @Test
    void siteThatTheClusterCannotLoseIsNotTakenAway() throws Exception {
        ProcessCluster cluster = ThreeSites.running(validator);
        Member moved = cluster.member("w");
        Files.writeString(
                moved.configuration(), Files.readString(moved.configuration()).replace("\"lon\"", "\"fra\""));
        assertThat(moved.command("reload")).contains("site fra");

        Program.Outcome drill = validator.program().run(LIMIT, drill(cluster.member("b"), "fra", 20));

        assertThat(drill.errors()).contains("RK-2782", "a majority is 2 of 3 voters");
        assertThat(drill.exitCode()).isEqualTo(REFUSED);
        assertThat(Files.readString(moved.log())).doesNotContain("goes silent");
    }

    private String[] drill(Member on, String site, int seconds) {
        String report = validator.directory().resolve(site + ".json").toString();
        return List.of(
                        "drill",
                        "site",
                        site,
                        "--for",
                        String.valueOf(seconds),
                        "--yes",
                        "--report",
                        report,
                        "-c",
                        on.configuration().toString())
                .toArray(String[]::new);
    }

    /** A port that is not silent ends a connection on which anything but TLS arrives. Member a is first in its file. */
    private static void assertNeitherAnswersNorCloses(Member member, String key) throws Exception {
        Matcher port = Pattern.compile(key + " = ([0-9]+)").matcher(Files.readString(member.configuration()));
        assertThat(port.find()).isTrue();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port.group(1)))) {
            socket.setSoTimeout(1000);
            socket.getOutputStream().write("is anybody there?".getBytes(StandardCharsets.US_ASCII));
            assertThatExceptionOfType(SocketTimeoutException.class).isThrownBy(socket.getInputStream()::read);
        }
    }
}
