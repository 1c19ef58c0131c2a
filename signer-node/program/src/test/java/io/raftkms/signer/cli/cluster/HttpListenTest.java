package io.raftkms.signer.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.SnapshotCodec;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.Welcome;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.homes.Invitation;
import io.raftkms.signer.operator.homes.InvitationText;
import io.raftkms.signer.operator.homes.InvitedHome;
import io.raftkms.signer.program.CommandRun;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The address of the metrics is chosen once, and reaches every later member. No member is started. */
class HttpListenTest {
    private static final String FIRST = " --member a=10.0.0.1 --member b=10.0.0.2 --member c=10.0.0.3";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "'', 127.0.0.1:26680, 127.0.0.1:26680",
        "--http-listen=0.0.0.0, 0.0.0.0:26680, 0.0.0.0:26680",
        "--http-listen=::, [::]:26680, [::]:26680",
        "--http-listen=[::]:9100, [::]:9100, [::]:9100",
        "--http-listen=own:9100, 10.0.0.2:9100, 10.0.0.4:9100",
        "--http-listen=127.0.0.1:9100, 127.0.0.1:9100, 127.0.0.1:9100"
    })
    void laterMembersInheritTheAddress(String option, String first, String later) throws Exception {
        JsonNode made = new ObjectMapper().readTree(works("cluster init --json --out m" + FIRST + " " + option));

        assertThat(made.at("/members/1/http_listen").asString()).isEqualTo(first);
        assertThat(listen("m/b")).isEqualTo(first);
        assertThat(invited("e=10.0.0.4", "m/b")).isEqualTo(later);
    }

    @Test
    void theInvitationOfAFirstMemberHasTheAddress() throws Exception {
        String printed = works("cluster init --invite --http-listen 0.0.0.0 --out m" + FIRST);

        assertThat(rows(printed)).containsExactly("add 10.0.0.1:26680", "add 10.0.0.2:26680", "add 10.0.0.3:26680");
        try (Invitation invitation = invite("a")) {
            Files.write(
                    Files.createDirectory(directory.resolve("a")).resolve("raftkms.toml"),
                    invitation.files().get("raftkms.toml"));
        }
        assertThat(listen("a")).isEqualTo("0.0.0.0:26680");
    }

    @Test
    void membersOnOneMachineGetDifferentPorts() throws Exception {
        works("cluster init --http-listen 0.0.0.0:9100 --out m --member a=10.0.0.1 --member b=10.0.0.1:300"
                + " --member c=10.0.0.3,http=9200");

        assertThat(Stream.of("m/a", "m/b", "m/c").map(this::listen))
                .containsExactly("0.0.0.0:9100", "0.0.0.0:9101", "0.0.0.0:9200");
        assertThat(invited("d=10.0.0.3:300", "m/c")).isEqualTo("0.0.0.0:26680");
    }

    @Test
    void aMemberBehindNatUsesTheAddressThatItBinds() throws Exception {
        works("cluster init --http-listen own --out m" + FIRST + ",listen=192.168.0.3");

        assertThat(listen("m/c")).isEqualTo("192.168.0.3:26680");
        assertThat(invited("d=10.0.0.4", "m/c")).isEqualTo("10.0.0.4:26680");
    }

    @Test
    void theAddressOfAnotherNetworkIsNotWidened() throws Exception {
        works("cluster init --out m" + FIRST);
        Path file = directory.resolve("m/a/raftkms.toml");
        Files.writeString(file, Files.readString(file).replace("127.0.0.1:26680", "172.16.0.1:26680"));

        assertThat(invited("d=10.0.0.4", "m/a")).isEqualTo("127.0.0.1:26680");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"10.0.0.1", "0.0.0.0:0", "0.0.0.0:26670", "0.0.0.0:70000", "9100", "http://0.0.0.0", "a\"b"})
    void anAddressThatCannotWorkIsRefused(String address) {
        assertThat(CommandRun.line(directory, "cluster init --out m --http-listen " + address + FIRST)
                        .exitCode())
                .isEqualTo(2);
        assertThat(directory.resolve("m")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "--survivor m/a, 127.0.0.2, 127.0.0.1:9100",
        "--survivor m/a, 10.0.0.4, 10.0.0.4:9100",
        "--survivor m/a --http-listen 127.0.0.1, 10.0.0.4, 127.0.0.1:26680",
        "--from m/a/data, 10.0.0.4, 127.0.0.1:26680",
        "--from m/a/data --old-ca m/ca/ca.pem, 10.0.0.4, 10.0.0.4:9100"
    })
    void aRecoveryKeepsTheAddressIfItIsKnown(String sources, String host, String expected) throws Exception {
        works("cluster init --http-listen own:9100 --out m --member a=10.0.0.1");
        Files.copy(
                directory.resolve("m/a/raftkms.toml"),
                Files.createDirectories(directory.resolve("m/ca/first-members/a"))
                        .resolve("raftkms.toml"));
        FakeMember member = new FakeMember();
        member.commit(new Command.Enrol(
                new KeyId("chain-1", new RecordedKey(1).publicKey()),
                new Enrolment.Floor(HeightRoundStep.endOf(90), Optional.empty())));
        // The snapshot names no addresses, so the recovery probes none.
        Path group = directory.resolve("m/a/data/raft/6f2b3bd0-0d5c-4c4e-8f43-0a1a0e1f2a3b");
        Files.createDirectories(group.resolve("current"));
        Files.write(
                Files.createDirectory(group.resolve("sm")).resolve("snapshot.1_5"),
                SnapshotCodec.encode(member.ledger(), 1, 5));

        String printed =
                works("cluster recover --out new --fenced a=retired-by-ops --member d=" + host + " " + sources);

        assertThat(listen("new/d")).isEqualTo(expected);
        assertThat(rows(printed))
                .containsExactly(sources.contains("survivor") ? "remove 10.0.0.1:9100" : "remove ?", "add " + expected);
    }

    /** The address that {@code join} writes after this member has answered. */
    private String invited(String member, String like) throws Exception {
        Configuration model = configuration(like);
        Path home = Files.createDirectory(directory.resolve("joined"));
        try (Invitation invitation = invite(member)) {
            List<MemberSettings.Member> members =
                    new ArrayList<>(model.cluster().orElseThrow().members());
            members.add(invitation.self());
            String http = model.http().advertised(model.cluster().orElseThrow()).toString();
            Welcome welcome = new Welcome(List.of(), false, 300, 600, "all", http, List.of(), null, List.of());
            new InvitedHome(invitation, home)
                    .configure(members, model.cluster().orElseThrow().self(), welcome, List.of());
        }
        return listen("joined");
    }

    private Invitation invite(String member) throws Exception {
        Path file =
                Files.writeString(directory.resolve("invitation"), works("cluster invite " + member + " --ca m/ca"));
        try (InputStream in = Files.newInputStream(file)) {
            return InvitationText.read(in, "the file").forMember();
        }
    }

    private static List<String> rows(String printed) {
        return Pattern.compile("(?m)^  (add|remove|keep) +(\\S+)")
                .matcher(printed)
                .results()
                .map(row -> row.group(1) + " " + row.group(2))
                .toList();
    }

    private String listen(String home) {
        return configuration(home).http().listen().toString();
    }

    private Configuration configuration(String home) {
        return ((ConfigurationReading.Valid) ConfigurationFile.read(directory.resolve(home + "/raftkms.toml")))
                .configuration();
    }

    private String works(String line) {
        CommandRun run = CommandRun.line(directory, line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
