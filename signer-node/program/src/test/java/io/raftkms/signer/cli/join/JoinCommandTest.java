package io.raftkms.signer.cli.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.signer.operator.homes.HomeInPlace;
import io.raftkms.signer.operator.homes.Invitation;
import io.raftkms.signer.operator.homes.InvitationText;
import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** {@code cluster invite} and {@code join} while no member runs. */
class JoinCommandTest {
    @TempDir
    private Path directory;

    private List<Integer> ports;
    private String members;

    @BeforeEach
    void createACluster() throws Exception {
        ports = FreePorts.take(8);
        members = " --member a=" + address(0) + ",site=fra --member b=" + address(1) + " --member w=" + address(2)
                + ",witness";
        works("cluster init --invite --out c" + members);
        invite("a");
    }

    @Test
    void firstMemberGetsAHomeAndTheAdminMachineKeepsNone() throws Exception {
        JsonNode joined = new ObjectMapper().readTree(works("join invitation --home srv/a --json"));

        works("config check srv/a/raftkms.toml");
        Identity identity = Identity.read(new DataDirectory(at("srv/a/data")));
        assertThat(identity.joins()).isFalse();
        assertThat(identity.member().isInvited()).isTrue();
        assertThat(joined.path("member").asString()).isEqualTo(identity.member() + "=" + address(0));
        assertThat(joined.path("started").asBoolean()).isFalse();
        assertThat(joined.path("host_fingerprint").asString()).matches("[0-9a-f-]{39}");
        assertThat(at("srv/a/raftkms.toml")).content().contains("site = \"fra\"");
        assertThat(Files.getPosixFilePermissions(at("srv/a/tls/member.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(names("srv/a")).containsExactlyInAnyOrder("raftkms.toml", "data", "secrets", "tls");
        assertThat(contents("c").keySet())
                .noneMatch(file -> file.endsWith("member.key") || file.endsWith("identity.json"));
    }

    @Test
    void firstMemberNamesTheMembersThatCouldNotCheckItsInvitation() {
        CommandRun run = CommandRun.line(directory, "join invitation --home a");

        assertThat(run.exitCode()).isZero();
        assertThat(run.err()).startsWith("note:").contains(":" + ports.get(3), ":" + ports.get(5));
    }

    @Test
    void twoUsesOfOneInvitationHaveDifferentFingerprints() throws Exception {
        ObjectMapper json = new ObjectMapper();

        assertThat(json.readTree(works("join invitation --home one --json")).path("host_fingerprint"))
                .isNotEqualTo(json.readTree(works("join invitation --home two --json"))
                        .path("host_fingerprint"));
    }

    @Test
    void witnessJoinsWithoutAHostKey() throws Exception {
        invite("w");

        works("join invitation --home w");

        assertThat(at("w/tls/host.key")).doesNotExist();
        works("config check w/raftkms.toml");
    }

    @Test
    void neverOverwritesAHomeOrOtherFiles() throws Exception {
        works("join invitation --home a");
        Files.writeString(Files.createDirectories(at("rest/data")).resolve("watermark"), "old");
        Map<String, String> before = contents("");

        for (String home : List.of("a", "rest", "invitation")) {
            refused("join invitation --home " + home, MessageCode.FILE_EXISTS);
        }

        assertThat(contents("")).isEqualTo(before);
    }

    @Test
    void fillsAnEmptyFileSystemBehindALink() throws Exception {
        Files.createDirectories(at("disk/lost+found"));
        Files.createSymbolicLink(at("a"), at("disk"));

        works("join invitation --home a");

        assertThat(at("a")).isSymbolicLink();
        assertThat(at("disk/raftkms.toml")).exists();
    }

    @Test
    void beginsAgainAfterAnInterruptionWhileWriting() throws Exception {
        Files.writeString(Files.createDirectories(at("a/.join-draft/tls")).resolve("member.key"), "half");
        Files.createFile(at("a/.join-lock"));

        works("join invitation --home a");

        works("config check a/raftkms.toml");
        assertThat(names("a")).noneMatch(name -> name.startsWith("."));
    }

    @Test
    void finishesTheSameHomeAfterAnInterruptionWhileMoving() throws Exception {
        works("join invitation --home a");
        Map<String, String> complete = contents("a");
        Path ready = Files.createDirectory(at("a/.join-ready"));
        Files.move(at("a/raftkms.toml"), ready.resolve("raftkms.toml"));
        Files.move(at("a/tls"), ready.resolve("tls"));

        invite("b");
        refused("join invitation --home a", MessageCode.FILE_EXISTS);
        invite("a");
        works("join invitation --home a");

        assertThat(contents("a")).isEqualTo(complete);
        assertThat(ready).doesNotExist();
    }

    @Test
    void secondCommandAtTheSameTimeIsRefused() throws Exception {
        try (HomeInPlace first = HomeInPlace.open(at("a"))) {
            Path draft = first.draft();

            refused("join invitation --home a", MessageCode.DATA_DIRECTORY_IN_USE);

            assertThat(draft).exists();
        }
    }

    @Test
    void newMemberThatGetsNoAnswerLeavesNothing() throws Exception {
        invite("d=" + address(3));

        refused("join invitation --home srv/d", MessageCode.GROUP_NO_ANSWER);

        assertThat(at("srv")).doesNotExist();
    }

    @Test
    void expiredInvitationLeavesNothing() throws Exception {
        invite("a --certificate-days 1");

        CommandRun late =
                CommandRun.at(CommandRun.NOW.plus(Duration.ofDays(2)), directory, "join", "invitation", "--home", "a");

        assertThat(late.err()).contains(MessageCode.TLS_EXPIRED.code());
        assertThat(at("a")).doesNotExist();
    }

    @Test
    void invitationInTheArgumentsIsNotRepeated() throws Exception {
        String text = Files.readString(at("invitation"));

        CommandRun run = CommandRun.in(directory, "join", text, "--home", "a");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE.code());
        assertThat(run.out() + run.err()).doesNotContain(text.lines().toList().get(1));
    }

    @Test
    void firstMemberIsAlsoMeantByItsAddress() throws Exception {
        String byName = invitation().member();

        invite("a=" + address(0));

        assertThat(invitation().member()).isEqualTo(byName);
    }

    @Test
    void adviceForAFirstMemberBehindNatKeepsItAFirstMember() throws Exception {
        String behindNat = members.replaceFirst("127.0.0.1", BehindNat.ADDRESS);
        works("cluster init --invite --out n" + behindNat);
        Files.writeString(at("invitation"), works("cluster invite a --ca n/ca"));
        String member = invitation().member();

        String advised = BehindNat.advice(at("invitation"), Clock.fixed(CommandRun.NOW, ZoneOffset.UTC), "n/ca");
        Files.writeString(at("invitation"), works(advised));
        JsonNode joined = new ObjectMapper().readTree(works("join invitation --home a --json"));

        assertThat(joined.path("first").asBoolean()).isTrue();
        assertThat(joined.path("member").asString()).startsWith(member + "=" + BehindNat.ADDRESS);
        assertThat(joined.path("warnings")).isEmpty();
        assertThat(at("a/raftkms.toml")).content().contains("bind = \"0.0.0.0\"", "site = \"fra\"");
    }

    @Test
    void firstMemberMayListenElsewhereButNotMove() throws Exception {
        works("cluster init --invite --out l" + members.replace(",site=fra", ",listen=127.0.0.2"));
        Files.writeString(
                at("invitation"), works("cluster invite a=" + address(0) + ",listen=127.0.0.1,http=9000 --ca l/ca"));
        assertThat(invitation().forFirstMember()).isTrue();
        assertThat(invitation().bind()).isEqualTo("127.0.0.1");
        assertThat(invitation().httpPort()).isEqualTo(9000);

        assertThat(CommandRun.line(directory, "cluster invite a=" + address(3) + " --ca l/ca")
                        .err())
                .startsWith("warning:");
    }

    @Test
    void relayThatReachesNoMemberLeavesNothing() throws Exception {
        Files.writeString(
                at("invitation"),
                "raftkms relay init r --member 127.0.0.1:" + ports.get(1) + " --ca-fingerprint AB" + ":AB".repeat(31));

        refused("join invitation --home r", MessageCode.RELAY_CA_NOT_FOUND);

        assertThat(at("r")).doesNotExist();
    }

    @Test
    void laterInvitationsKnowEarlierOnes() throws Exception {
        invite("d=" + address(3));
        invite("e=" + address(1) + " --listener");

        Invitation last = invitation();
        assertThat(last.forFirstMember()).isFalse();
        assertThat(last.listener()).isTrue();
        assertThat(last.httpPort()).as("that of b, whose ports it takes").isEqualTo(26_681);
        assertThat(last.contacts())
                .containsExactlyElementsOf(Stream.of(1, 3, 5, 7)
                        .map(peer -> "127.0.0.1:" + ports.get(peer))
                        .toList());
    }

    @Test
    void caOfAnEarlierReleaseUsesTheFilesBesideItOrNeedsVia() throws Exception {
        works("cluster init --out old --member a=10.0.0.1 --member b=10.0.0.2 --member c=10.0.0.3:7000");
        Files.delete(at("old/ca/members.txt"));
        Files.delete(at("old/a/raftkms.toml"));
        Files.writeString(at("invitation"), works("cluster invite d=10.0.0.4 --ca old/ca"));
        assertThat(invitation().contacts())
                .containsExactlyInAnyOrder("10.0.0.1:26671", "10.0.0.2:26671", "10.0.0.3:7001");

        Files.delete(at("old/ca/members.txt"));
        Files.move(at("old/ca"), at("c/alone"));
        refused("cluster invite d=10.0.0.4 --ca c/alone", MessageCode.USAGE);
        Files.writeString(at("invitation"), works("cluster invite d=10.0.0.4 --ca c/alone --via 10.0.0.2"));
        assertThat(invitation().contacts()).containsExactly("10.0.0.2:26671");
    }

    @Test
    void contradictionsAreUsageErrors() {
        for (String line : List.of(
                "cluster invite x --ca c/ca",
                "cluster invite a --listener --ca c/ca",
                "cluster invite x=" + address(3) + ",witness --listener --ca c/ca",
                "join invitation --home a --keys c",
                "cluster init --invite --chain-id x --validator tcp://127.0.0.1:1 --out x" + members,
                "cluster init --invite --certificate-days 9 --out x" + members)) {
            refused(line, MessageCode.USAGE);
        }
    }

    private String address(int member) {
        return "127.0.0.1:" + ports.get(2 * member) + "," + ports.get(2 * member + 1);
    }

    private void invite(String arguments) throws IOException {
        Files.writeString(at("invitation"), works("cluster invite " + arguments + " --ca c/ca"));
    }

    private Invitation invitation() throws IOException {
        try (InputStream in = Files.newInputStream(at("invitation"))) {
            return InvitationText.read(in, "the file").forMember();
        }
    }

    private List<String> names(String path) throws IOException {
        try (Stream<Path> entries = Files.list(at(path))) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        }
    }

    private Map<String, String> contents(String path) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(at(path))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                contents.put(file.toString(), Files.readString(file));
            }
        }
        return contents;
    }

    private void refused(String line, MessageCode code) {
        CommandRun run = CommandRun.line(directory, line);
        assertThat(run.err()).as(line).contains(code.code());
        assertThat(run.exitCode()).isNotZero();
        assertThat(run.out()).isEmpty();
    }

    private String works(String line) {
        CommandRun run = CommandRun.line(directory, line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private Path at(String path) {
        return directory.resolve(path);
    }
}
