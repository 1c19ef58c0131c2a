package io.raftkms.signer.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.MembersFile;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.ProcessReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.SampleHealth;
import io.raftkms.signer.admin.report.SampleStatus;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.DefinitionStatement;
import io.raftkms.signer.home.definitions.SignedDefinition;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.marks.export.StatementSigner;
import io.raftkms.signer.operator.doctor.FindingLevel;
import io.raftkms.signer.operator.init.NewCluster;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("slow")
class DoctorCommandTest {
    @TempDir
    private Path directory;

    private Home home;

    @BeforeEach
    void makeAHome() throws IOException {
        Home.cluster(directory.resolve("cluster"));
        home = new Home(directory.resolve("cluster/a"));
    }

    @Test
    void checksAHomeBeforeItsFirstStart() {
        CommandRun run = doctor();

        assertThat(run.err()).isEmpty();
        assertThat(run.out().lines().map(line -> line.replaceAll(" +", " ")))
                .contains("PASS configuration " + home.configuration())
                .anyMatch(line -> line.startsWith("PASS keys 1 consensus and 1 connection keys"))
                .anyMatch(line -> line.startsWith("PASS identity member a#"))
                .anyMatch(line -> line.matches("PASS certificates .*valid until 2.*"))
                .anyMatch(line -> line.startsWith("PASS data directory "))
                .anyMatch(line -> line.matches("[A-Z]+ disk fsync .*, p50 [0-9.]+ ms, p99 [0-9.]+ ms.*"))
                .anyMatch(line -> line.startsWith("WARN enrolment not checked"))
                .anyMatch(line -> line.matches("WARN member b 127.0.0.1, round trip .*11911.*11910.* refused"))
                .anyMatch(line -> line.startsWith("PASS profile \"lan\""))
                .anyMatch(line -> line.matches("[A-Z]+ clock .*"))
                .anyMatch(line -> line.matches("[A-Z]+ open files .*"))
                .anyMatch(line -> line.matches("PASS runtime .*Java .*"));
        assertThat(run.out()
                        .lines()
                        .filter(line -> line.matches("(PASS|WARN|FAIL) .*"))
                        .map(line -> FindingLevel.valueOf(line.substring(0, 4))))
                .isSorted();
        // The disk of this machine may deserve a FAIL.
        assertThat(run.exitCode() == 0).isEqualTo(run.out().lines().noneMatch(line -> line.startsWith("FAIL")));
    }

    @Test
    void failsForARemovedMember() throws IOException {
        Files.createFile(home.data("removed"));

        CommandRun run = doctor();

        assertThat(run.exitCode())
                .isEqualTo(MessageCode.MEMBER_REMOVED.exitCode().code());
        assertThat(run.out())
                .containsPattern("FAIL +membership .*RK-2706")
                .doesNotContain("to do: run this command again");
    }

    @Test
    void failsForAPushedKeyThatARestartCouldNotOpen() throws Exception {
        Configuration configuration =
                ((ConfigurationReading.Valid) ConfigurationFile.read(home.configuration())).configuration();
        SecretSeed key = SecretSeed.random(new SecureRandom());
        Path file = PushedKeys.fileIn(configuration.home(), key.publicKey(), false);
        DurableFiles.createDirectory(file.getParent());
        DurableFiles.replace(file, SoftsignKey.encode(key));
        KeyInventory.read(configuration, SecretFile.ofThisProcess()).save();
        assertThat(doctor().out()).containsPattern("PASS +keys +2 consensus");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertKeysFail(MessageCode.KEY_PERMISSIONS);

        DurableFiles.replace(file, Arrays.copyOf(SoftsignKey.encode(key), 9));
        assertKeysFail(MessageCode.KEY_DAMAGED);

        Files.delete(file);
        assertKeysFail(MessageCode.KEY_MISSING);
    }

    private void assertKeysFail(MessageCode code) {
        CommandRun run = doctor();
        assertThat(run.out()).containsPattern("FAIL +keys .*" + code.code()).doesNotContainPattern("PASS +keys");
        assertThat(run.exitCode()).isNotZero();
    }

    @Test
    void neverConnectsToTheSignerPortOfAValidatorNode() throws IOException {
        try (ServerSocketChannel node = listening();
                ServerSocketChannel memberC = listening()) {
            home.edit("tcp://127.0.0.1:11950", "tcp://127.0.0.1:" + port(node));
            home.edit("raft_port = 11910", "raft_port = " + port(node));
            home.edit("raft_port = 11920", "raft_port = " + port(memberC));

            CommandRun run = doctor();

            assertThat(run.out()).contains("not measured: port " + port(node));
            try (SocketChannel measured = memberC.accept();
                    SocketChannel asked = node.accept()) {
                assertThat(measured).as("a connection to member c").isNotNull();
                assertThat(asked).as("a connection to the validator node").isNull();
            }
        }
    }

    @Test
    void knowsTheSignerPortOfAChainThatTheClusterDefines() throws Exception {
        try (ServerSocketChannel node = listening()) {
            home.edit("raft_port = 11910", "raft_port = " + port(node));
            Configuration own =
                    ((ConfigurationReading.Valid) ConfigurationFile.read(home.configuration())).configuration();
            ChainDefinition chain = new ChainDraft("added-1", publicKey(), null)
                    .validators(List.of("tcp://127.0.0.1:" + port(node)))
                    .definition();
            StatementSigner signer = new StatementSigner(
                    PemFiles.certificates(own.tls().certificate()).get(0),
                    PemFiles.privateKey(own.tls().key()),
                    new SecureRandom());
            DefinitionStatement statement = new DefinitionStatement(
                    DefinitionStatement.FORMAT, "c", 1, 0, "a", "2026-01-01T00:00:00Z", chain, null);
            AcceptedDefinitions.read(new DataDirectory(own.dataDirectory()))
                    .store(List.of(SignedDefinition.sign(statement, signer)));

            assertThat(doctor().out()).contains("not measured: port " + port(node));
            assertThat(node.accept()).as("a connection to the validator node").isNull();
        }
    }

    /** Members come and go, and raftkms.toml keeps the tables of the first start. */
    @Test
    void looksForTheMembersOfToday() throws Exception {
        Configuration configuration =
                ((ConfigurationReading.Valid) ConfigurationFile.read(home.configuration())).configuration();
        ClusterSettings cluster = configuration.cluster().orElseThrow();
        MemberSettings.Member d =
                new MemberSettings.Member(new MemberId("d", "0d0d0d0d0d0d0d0d"), "127.0.0.1", 11930, 11931);
        List<MemberSettings.Member> today = Stream.concat(
                        cluster.members().stream()
                                .filter(one -> !one.id().name().equals("c")),
                        Stream.of(d))
                .toList();
        new MembersFile(cluster.id(), cluster.self().id(), cluster.members(), today)
                .write(new DataDirectory(configuration.dataDirectory()));

        assertThat(doctor().out()).contains("member d").doesNotContain("member c");
    }

    /** Its system accepts connections, so this looked like a wrong certificate. */
    @Test
    void frozenMemberIsToldFromAWrongCertificate() throws IOException {
        try (ServerSocketChannel raft = listening();
                ServerSocketChannel peer = listening()) {
            home.edit("raft_port = 11920", "raft_port = " + port(raft));
            home.edit("peer_port = 11921", "peer_port = " + port(peer));

            assertThat(doctor().out())
                    .containsPattern("FAIL +member c .*does not respond\\R.*frozen")
                    .doesNotContain("same CA");
        }
    }

    @Test
    void keyThatOthersCanReadEndsWithTheCodeOfAStart() throws IOException {
        Home.mode(home.key(), "rw-r--r--");

        CommandRun run = doctor();

        assertThat(run.exitCode()).isEqualTo(12);
        assertThat(run.out()).contains("FAIL  keys", "to do: ").contains("chmod 600 " + home.key());
    }

    /** Only a start on a terminal could ask for the passphrase. */
    @Test
    void encryptedKeyWithoutAPassphraseIsAWarning() throws IOException {
        home.encryptKey();

        CommandRun doctor = doctor();
        CommandRun check =
                CommandRun.in(directory, "config", "check", home.configuration().toString());
        CommandRun json = CommandRun.in(
                directory, "config", "check", "--json", home.configuration().toString());

        assertThat(doctor.out())
                .containsPattern("WARN +keys +" + home.key() + " is encrypted, and no passphrase was found")
                .contains("chain-1-consensus.key.pass", "RK-1208", "set passphrase_file")
                .doesNotContainPattern("(PASS|FAIL) +keys");
        assertThat(check.exitCode()).as(check.err()).isZero();
        assertThat(check.out()).contains("warning: " + home.key() + " is encrypted", "RK-1208", "set passphrase_file");
        assertThat(new ObjectMapper().readTree(json.out()).get("notices").findValuesAsString("text"))
                .anyMatch(text -> text.contains("is encrypted"));
    }

    @Test
    void machineIsCheckedEvenIfTheConfigurationHasErrors() throws IOException {
        home.append("colour = \"red\"\n");

        CommandRun run = CommandRun.in(
                directory, "doctor", "--json", "-c", home.configuration().toString());

        assertThat(run.exitCode()).isEqualTo(10);
        JsonNode findings = new ObjectMapper().readTree(run.out()).get("findings");
        assertThat(findings.get(0).get("level").asString()).isEqualTo("FAIL");
        assertThat(findings.get(0).get("text").asString()).startsWith("RK-1004 ");
        assertThat(findings.get(0).get("exit_code").asInt()).isEqualTo(10);
        assertThat(findings.findValuesAsString("check")).contains("clock", "open files", "swap", "runtime");
    }

    @Test
    void comparesTheKeyWithTheEnrolledOneOfTheRunningMember() throws IOException {
        try (AdminAnswers member = running(publicKey())) {
            assertThat(doctor().out())
                    .containsPattern("PASS +enrolment +key A6F4BC32 is enrolled on chain chain-1, last position 7/0/");
        }
        Files.deleteIfExists(home.data("admin.sock"));

        try (AdminAnswers member = running("11".repeat(32))) {
            CommandRun run = doctor();

            assertThat(run.exitCode()).isNotZero();
            assertThat(run.out()).containsPattern("FAIL +enrolment +RK-1205 the file holds key " + publicKey());
        }
    }

    @Test
    void doesNotAdviseItself() throws IOException {
        ClusterReport ready = SampleStatus.ready(publicKey(), "admitted");
        MemberFacts facts = new MemberFactsBuilder("0.4.0")
                .keys(List.of(new MemberFacts.Key("chain-1", publicKey(), false)))
                .build();
        ClusterReport.Member a =
                new ClusterReport.Member("a", "0a", "127.0.0.1:11900", "leader", true, 7L, null, facts, false);
        ClusterReport status = new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                "a",
                3,
                57,
                57,
                List.of(a),
                ready.keys(),
                List.of(),
                SampleHealth.HEALTHY,
                null);
        assertThat(status.overview().problems())
                .allMatch(problem -> problem.next().contains("raftkms doctor"));

        try (AdminAnswers member = running(status)) {
            assertThat(doctor().out()).contains("cannot sign for chain").doesNotContain("raftkms doctor");
        }
    }

    @Test
    void healthyClusterWithoutAChainIsAWarning() throws IOException {
        try (AdminAnswers member = running(withoutChains("a", "no key is configured"))) {
            assertThat(doctor().out())
                    .containsPattern("WARN +cluster .*no chain")
                    .contains("raftkms chain add")
                    .doesNotContainPattern("FAIL +cluster");
        }
    }

    @Test
    void clusterWithoutALeaderFailsEvenWithoutAChain() throws IOException {
        try (AdminAnswers member = running(withoutChains(null, "no leader"))) {
            assertThat(doctor().out()).containsPattern("FAIL +cluster .*no leader");
        }
    }

    private static ClusterReport withoutChains(String leader, String cause) {
        MemberFacts facts = new MemberFactsBuilder("0.4.0").build();
        String role = leader == null ? "follower" : "leader";
        ClusterReport.Member a =
                new ClusterReport.Member("a", "0a", "127.0.0.1:11900", role, true, 7L, null, facts, false);
        return new ClusterReport(
                false,
                cause,
                "advice",
                "cluster-1",
                "a",
                leader,
                3,
                57,
                57,
                List.of(a),
                List.of(),
                List.of(),
                SampleHealth.of(leader != null, cause, "advice"),
                null);
    }

    private AdminAnswers running(String enrolled) throws IOException {
        return running(SampleStatus.ready(enrolled, "admitted"));
    }

    private AdminAnswers running(ClusterReport status) throws IOException {
        long pid = ProcessHandle.current().pid();
        return new AdminAnswers(
                home.data("admin.sock"),
                Map.of("/api/status", status, "/v1/process", new ProcessReport("a", pid, null)));
    }

    private String publicKey() {
        SecretSeed seed = NewCluster.consensusKey(home.key());
        try {
            return HexFormat.of().formatHex(seed.ed25519PublicKey().bytes().toByteArray());
        } finally {
            seed.destroy();
        }
    }

    private CommandRun doctor() {
        return CommandRun.in(directory, "doctor", "-c", home.configuration().toString());
    }

    /** Accepts connections without waiting for them. */
    private static ServerSocketChannel listening() throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        server.configureBlocking(false);
        return server;
    }

    private static int port(ServerSocketChannel server) throws IOException {
        return ((InetSocketAddress) server.getLocalAddress()).getPort();
    }
}
