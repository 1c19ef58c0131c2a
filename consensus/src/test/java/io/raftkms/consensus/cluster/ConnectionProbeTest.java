package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.ConnectionProbe;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.consensus.tls.RelayTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member b probes member a, which runs alone and so waits for its hello. */
class ConnectionProbeTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    @TempDir
    private static Path directory;

    private static RaftCluster cluster;
    private static MemberSettings.Member a;
    private static MemberId b;

    @BeforeAll
    static void startOneMember() {
        cluster = new RaftCluster(directory, OwnCluster.HASTY, 3);
        a = cluster.configured(cluster.ids().get(0));
        b = cluster.ids().get(1);
        cluster.start(a.id());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void memberThatWaitsForItsHelloHasOnlyItsPeerPortOpen() throws Exception {
        assertThat(stage(ofB(), MemberPort.peerOf(a))).isEqualTo(ConnectionStage.CONNECTED);
        assertThat(stage(ofB(), MemberPort.raftOf(a))).isEqualTo(ConnectionStage.REFUSED);
    }

    @Test
    void wrongAddressShowsWhoAnswers() throws Exception {
        ConnectionDiagnosis seen = ofB().run("b", at("c", a.host(), a.peerPort()), LIMIT);

        assertThat(seen.stage()).isEqualTo(ConnectionStage.OTHER_MEMBER);
        assertThat(seen.detail()).isEqualTo("a");
        assertThat(stage(ofB(), at("a", "localhost", a.peerPort()))).isEqualTo(ConnectionStage.OTHER_ADDRESS);
        // Not a valid literal, so no name server is asked.
        assertThat(stage(ofB(), at("a", "[::g]", a.peerPort()))).isEqualTo(ConnectionStage.UNRESOLVED);
    }

    @Test
    void otherCaIsToldFromAnotherCluster() throws Exception {
        TestAuthority other = new TestAuthority("test CA");

        assertThat(stage(ofRelay(other.issueRelay(directory.resolve("same"), "r", RaftCluster.CLUSTER_ID))))
                .isEqualTo(ConnectionStage.OTHER_CA);
        assertThat(stage(ofRelay(other.issueRelay(directory.resolve("new"), "r", "new-cluster"))))
                .isEqualTo(ConnectionStage.OTHER_CLUSTER);
    }

    @Test
    void memberOfTheOwnCaRefusesARelayThatIsNotAdmitted() throws Exception {
        MemberSettings.Tls files =
                cluster.authority.selfSigned(directory.resolve("relay"), RaftCluster.CLUSTER_ID, "relay:r");

        assertThat(stage(ofRelay(files))).isEqualTo(ConnectionStage.CERTIFICATE_REFUSED);
    }

    @Test
    void wrongClockShowsInTheDatesOfTheCertificate() throws Exception {
        assertThat(stage(withClock(Duration.ofHours(30)))).isEqualTo(ConnectionStage.EXPIRED);
        assertThat(stage(withClock(Duration.ofHours(-10)))).isEqualTo(ConnectionStage.NOT_YET_VALID);
    }

    @Test
    void otherProgramIsToldFromAForwarderThatLeadsNowhere() throws Exception {
        assertThat(stageOfServer("HTTP/1.1 400 Bad Request\r\n\r\n")).isEqualTo(ConnectionStage.OTHER_PROGRAM);
        assertThat(stageOfServer("")).isEqualTo(ConnectionStage.CLOSED);
    }

    @Test
    void frozenProcessStallsEvenOnSmallPackets() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            assertThat(ofB().run("b", at("a", a.host(), frozen.getLocalPort()), Duration.ofMillis(200))
                            .stage())
                    .isEqualTo(ConnectionStage.STALLED);
        }
    }

    private static ConnectionStage stageOfServer(String reply) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            DaemonThreads.start("server", () -> {
                try (Socket caller = server.accept()) {
                    caller.getOutputStream().write(reply.getBytes(StandardCharsets.US_ASCII));
                    caller.shutdownOutput();
                    caller.getInputStream().readAllBytes();
                } catch (IOException callerLeft) {
                    // The probe has seen enough.
                }
            });
            return stage(ofB(), at("a", a.host(), server.getLocalPort()));
        }
    }

    private static ConnectionProbe withClock(Duration ahead) throws Exception {
        Instant now = Instant.now();
        MemberSettings.Tls files = cluster.authority.issue(
                directory.resolve("clock"),
                b,
                RaftCluster.CLUSTER_ID,
                a.host(),
                now.minus(Duration.ofHours(20)),
                now.plus(Duration.ofHours(40)));
        return of(cluster.settings(b, files), Clock.offset(Clock.systemUTC(), ahead));
    }

    private static ConnectionProbe ofB() throws Exception {
        return of(cluster.settings(b), Clock.systemUTC());
    }

    private static ConnectionProbe of(MemberSettings settings, Clock clock) throws Exception {
        return MemberTls.load(settings, a.host(), clock, (fault, detail) -> {}).probe();
    }

    private static ConnectionProbe ofRelay(MemberSettings.Tls files) throws Exception {
        return RelayTls.load(files, Clock.systemUTC(), (fault, detail) -> {}).probe();
    }

    private static MemberPort at(String name, String host, int port) {
        return new MemberPort(Optional.of(name), new SocketAddressText(host, port), false);
    }

    private static ConnectionStage stage(ConnectionProbe probe) {
        return stage(probe, MemberPort.peerOf(a));
    }

    private static ConnectionStage stage(ConnectionProbe probe, MemberPort port) {
        return probe.run("b", port, LIMIT).stage();
    }
}
