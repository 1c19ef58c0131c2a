package io.raftkms.signer.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.MembersFile;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterAddCommandTest {
    private static final Clock CLOCK = Clock.fixed(CommandRun.NOW, ZoneOffset.UTC);

    @TempDir
    private Path directory;

    @BeforeEach
    void makeACluster() {
        CommandRun run = CommandRun.line(
                directory,
                "cluster init --chain-id c-1 --validator tcp://10.0.0.9:26658"
                        + " --member a=10.0.0.1 --member b=10.0.0.2 --member c=10.0.0.3 --out out");
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    @Test
    void makesAHomeThatJoins() throws Exception {
        CommandRun run = add("d=10.0.0.4", "d", "--json");

        assertThat(run.exitCode()).as(run.err()).isZero();
        Configuration configuration = configuration("d");
        MemberSettings settings = configuration.memberSettings("", null);
        assertThat(settings.members())
                .hasSize(4)
                .contains(configuration.cluster().orElseThrow().self());
        assertThat(settings.self().name()).isEqualTo("d");
        assertThat(configuration.validators()).hasSize(1);
        assertThat(configuration.validators().get(0).secretKey()).exists();
        Identity identity = Identity.read(new DataDirectory(directory.resolve("d/data")));
        assertThat(identity.joins()).isTrue();
        assertThat(identity.member()).isEqualTo(settings.self());
        assertThat(MemberTls.load(settings, "10.0.0.4", CLOCK, (fault, detail) -> {}))
                .isNotNull();
        JsonNode made = new ObjectMapper().readTree(run.out());
        assertThat(made.path("member").asText()).isEqualTo(settings.self() + "=10.0.0.4:26670,26671");
        assertThat(made.path("missing_keys").get(0).asText()).isEqualTo("secrets/c-1-consensus.key");
    }

    @Test
    void trustsBothAuthoritiesWhileTheClusterChangesItsOwn() throws Exception {
        CommandRun next = CommandRun.line(directory, "cluster cert new-ca --ca out/ca --out ca2");
        assertThat(next.exitCode()).as(next.err()).isZero();

        CommandRun run = CommandRun.line(directory, "cluster add d=10.0.0.4 --ca ca2 --out d -c out/a/raftkms.toml");

        assertThat(run.exitCode()).as(run.err()).isZero();
        MemberSettings settings = configuration("d").memberSettings("", null);
        MemberTls tls = MemberTls.load(settings, "10.0.0.4", CLOCK, (fault, detail) -> {});
        assertThat(tls.authorities()).hasSize(2);
    }

    @Test
    void newMemberRefusesTheSameCertificatesAsTheOthers() throws Exception {
        Files.writeString(directory.resolve("out/a/tls/revoked.txt"), "0a0b stolen\n");
        Files.writeString(directory.resolve("out/ca/revoked.txt"), "0a0b stolen\n0c\n");

        assertThat(add("d=10.0.0.4", "d").exitCode()).isZero();

        assertThat(directory.resolve("d/tls/revoked.txt")).hasContent("0a0b stolen\n0c\n");
        assertThat(MemberTls.load(
                        configuration("d").memberSettings("", null), "10.0.0.4", CLOCK, (fault, detail) -> {}))
                .isNotNull();
    }

    /** The configuration that serves as a model may list more or fewer members than the cluster has now. */
    @Test
    void startsWhateverTheNumberOfVotersInTheOtherFile() {
        for (String name : List.of("d", "e")) {
            String line = "cluster add " + name + (name.equals("d") ? "=10.0.0.4 -c out/a" : "=10.0.0.5 -c d")
                    + "/raftkms.toml --ca out/ca --out " + name;
            assertThat(CommandRun.line(directory, line).exitCode()).isZero();
            assertThat(configuration(name).cluster().orElseThrow().allowEven()).isTrue();
        }
        assertThat(configuration("e").cluster().orElseThrow().members()).hasSize(5);
    }

    @Test
    void listenerHasNeitherKeysNorLinks() {
        CommandRun run = add("audit=10.0.0.5", "audit", "--listener");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).contains("--listener").doesNotContain("softsign import");
        Configuration configuration = configuration("audit");
        assertThat(configuration.isListener()).isTrue();
        assertThat(configuration.validators()).isEmpty();
        assertThat(configuration.keys()).isEmpty();
    }

    /**
     * Each new member's home is modelled on the file of member a. That file contains neither the HTTP ports of the
     * others nor the members that were added later.
     */
    @Test
    void membersOnOneMachineHaveNothingInCommon() throws Exception {
        Home.cluster(directory.resolve("one"));
        Path like = directory.resolve("one/a/raftkms.toml");
        Files.writeString(like, Files.readString(like) + "\n[audit]\n# seen by others\nanchor = \"/mnt/anchor\"\n");

        addOnOneMachine("add", "d=127.0.0.1:11930", "d");
        addOnOneMachine("replace b", "e=localhost:11940", "one/e");
        addOnOneMachine("add", "f=127.0.0.1:11950,http=11999", "f");

        List<Configuration> members = Stream.of("one/a", "one/b", "one/c", "d", "one/e", "f")
                .map(this::configuration)
                .toList();
        assertThat(members)
                .extracting(member -> member.http().listen().port())
                .doesNotHaveDuplicates()
                .endsWith(11999);
        assertThat(members).extracting(member -> member.admin().socket()).doesNotHaveDuplicates();
        assertThat(members).extracting(member -> member.audit().anchor()).doesNotHaveDuplicates();
    }

    private void addOnOneMachine(String command, String member, String out) {
        String line = "cluster " + command + " " + member + " --ca one/ca --out " + out + " -c one/a/raftkms.toml";
        CommandRun run = CommandRun.line(directory, line);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    @Test
    void refusesThePortsOfAnotherMemberAndSaysWhichAreFree() {
        CommandRun raft = add("d=10.0.0.1", "d");
        CommandRun http = add("d=10.0.0.1:26680", "d");

        assertThat(raft.exitCode()).isEqualTo(2);
        assertThat(raft.err()).contains("port 26670 on 10.0.0.1 is already used by a", "d=10.0.0.1:26672");
        assertThat(http.err()).contains("port 26680 on 10.0.0.1 is already used by a");
        assertThat(directory.resolve("d")).doesNotExist();
    }

    @Test
    void tellsWhatToDoNext() {
        CommandRun run = add("d=10.0.0.4", "d");

        assertThat(run.out()).contains("softsign import", "scp -rp", "raftkms start", "raftkms cluster add 'd#");
    }

    @Test
    void membershipThatTheOtherMemberHasSavedCounts() throws Exception {
        ClusterSettings a = configuration("out/a").cluster().orElseThrow();
        new MembersFile(a.id(), a.self().id(), a.members(), a.members().subList(0, 2))
                .write(new DataDirectory(directory.resolve("out/a/data")));

        assertThat(add("d=10.0.0.4", "d").exitCode()).isZero();

        assertThat(configuration("d").cluster().orElseThrow().members())
                .extracting(member -> member.id().name())
                .containsExactly("a", "b", "d");
    }

    @Test
    void anotherClustersAuthorityIsRefused() throws Exception {
        CommandRun other = CommandRun.line(
                directory,
                "cluster init --chain-id c-2 --validator tcp://10.0.0.9:26658 --member a=10.0.0.1 --out other");
        assertThat(other.exitCode()).isZero();

        CommandRun run =
                CommandRun.line(directory, "cluster add d=10.0.0.4 --ca other/ca --out d -c out/a/raftkms.toml");

        assertThat(run.exitCode()).isEqualTo(13);
        assertThat(run.err()).contains("RK-1703", "is the CA of");
        assertThat(Files.exists(directory.resolve("d"))).isFalse();
    }

    @Test
    void printsThePathsThatTheHomesHaveOnTheirHosts() {
        assertThat(add("d=10.0.0.4", "d").out())
                .contains("10.0.0.4:raftkms-d\n", "raftkms start -c raftkms-d/raftkms.toml\n")
                .containsPattern("raftkms cluster add 'd#.*' -c /var/lib/raftkms/raftkms.toml\n");
    }

    @Test
    void printsTheRealPathsOfHomesOnThisMachine() {
        CommandRun.line(directory, "cluster init --member a=127.0.0.1 --out local");

        CommandRun run = CommandRun.line(
                directory, "cluster add d=127.0.0.1:26672 --ca local/ca --out local/d -c local/a/raftkms.toml");

        assertThat(run.out())
                .as(run.err())
                .contains(
                        "raftkms start -c " + directory.resolve("local/d/raftkms.toml"),
                        "' -c " + directory.resolve("local/a/raftkms.toml"));
    }

    @Test
    void refusesANameInUseAndIncompleteArguments() {
        assertThat(add("a=10.0.0.4", "d").exitCode()).isEqualTo(22);
        assertThat(CommandRun.line(directory, "cluster add d=1.2.3.4 --out d -c out/a/raftkms.toml")
                        .exitCode())
                .isEqualTo(2);
    }

    @Test
    void checksTheArgumentsBeforeItAsksTheMember() {
        List<String> wrong = List.of(
                "add d",
                "add d=0.0.0.0",
                "add d#12=1.2.3.4",
                "add d=1.2.3.4 --wait -1",
                "add d#0123456789abcdef=1.2.3.4 --wait 5",
                "replace c c=1.2.3.4");
        for (String line : wrong) {
            assertThat(CommandRun.line(directory, "cluster " + line + " -c out/a/raftkms.toml")
                            .exitCode())
                    .as(line)
                    .isEqualTo(2);
        }
        assertThat(CommandRun.line(directory, "cluster add d=1.2.3.4 -c out/a/raftkms.toml")
                        .exitCode())
                .isEqualTo(MessageCode.MEMBER_NOT_RUNNING.exitCode().code());
    }

    private CommandRun add(String member, String out, String... more) {
        return CommandRun.line(
                directory,
                "cluster add " + member + " --ca out/ca --out " + out + " -c out/a/raftkms.toml "
                        + String.join(" ", more));
    }

    private Configuration configuration(String home) {
        ConfigurationReading reading =
                ConfigurationFile.read(directory.resolve(home).resolve("raftkms.toml"));
        assertThat(reading).isInstanceOf(ConfigurationReading.Valid.class);
        return ((ConfigurationReading.Valid) reading).configuration();
    }
}
