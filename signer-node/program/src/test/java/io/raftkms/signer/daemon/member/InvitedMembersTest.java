package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.signer.cli.join.BehindNat;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.program.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Real members in this process, of which each was made by {@code cluster invite} and {@code join}. */
@Tag("slow")
class InvitedMembersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Map<String, RunningMember> running = new LinkedHashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopMembers() {
        running.values().forEach(RunningMember::close);
        assertThat(faults).isEmpty();
    }

    @Test
    void hostsFormAClusterAndANewHostTakesTheAddressOfALostOne() throws Exception {
        List<Integer> ports = FreePorts.take(8);
        works("cluster init --invite --out admin --member a=" + address(ports, 0) + " --member b=" + address(ports, 1)
                + " --member c=" + address(ports, 2));
        for (String name : List.of("a", "b", "c")) {
            Path settings = directory.resolve("admin/ca/first-members/" + name + "/raftkms.toml");
            Files.writeString(
                    settings,
                    Files.readString(settings)
                            .replace("profile = \"lan\"", "profile = \"continent\"")
                            .replaceAll("127.0.0.1:2668\\d", "127.0.0.1:0"));
            invite(name, name);
            works("join " + name + ".txt --home " + name);
            start(name);
        }
        awaitMembers(3);
        refused("join a.txt --home a2", MessageCode.HELLO_BEGUN_ANEW, "a2");

        invite("d", "d=" + address(ports, 2));
        refused("join d.txt --home d", MessageCode.GROUP_CHANGE_FAILED, "d");
        running.remove("c").close();
        JsonNode joined = new ObjectMapper().readTree(works("join d.txt --home d --json"));

        assertThat(joined.path("replaces").asString()).isEqualTo("c");
        assertThat(configuration("d").timeouts()).isEqualTo(MemberSettings.Timeouts.CONTINENT);
        assertThat(names("d")).containsExactly("a", "b", "d");
        start("d");
        String change = "cluster replace c " + joined.path("member").asString() + " -c a/raftkms.toml";
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> works(change));
        awaitMembers(3);
        refused("join d.txt --home d2", MessageCode.HELLO_BEGUN_ANEW, "d2");

        // The invitation of the replaced first member is dead, even if it is printed again.
        invite("c", "c");
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> refused("join c.txt --home c2", MessageCode.INVITATION_UNUSABLE, "c2"));

        // Of the members that the CA knows, only one is left.
        Files.writeString(
                directory.resolve("admin/ca/members.txt"),
                "b 127.0.0.1 " + ports.get(2) + " " + ports.get(3) + " 26681\n");
        invite("w", "w=" + address(ports, 3) + ",witness,site=ams");
        works("join w.txt --home w");

        assertThat(names("w")).containsExactlyInAnyOrder("a", "b", "d", "w");
        assertThat(configuration("w").isWitness()).isTrue();
        assertThat(configuration("w").cluster().orElseThrow().site()).contains("ams");

        invite("n", "n=" + address(ports, 3).replace("127.0.0.1", BehindNat.ADDRESS) + ",site=ams --listener");
        Path invitation = directory.resolve("n.txt");
        Files.writeString(invitation, works(BehindNat.advice(invitation, Clock.systemUTC(), "admin/ca")));
        works("join n.txt --home n");
        assertThat(configuration("n").cluster().orElseThrow().bindHost()).isEqualTo("0.0.0.0");
        assertThat(configuration("n").cluster().orElseThrow().self().listener()).isTrue();
        assertThat(configuration("n").cluster().orElseThrow().site()).contains("ams");
    }

    private static String address(List<Integer> ports, int member) {
        return "127.0.0.1:" + ports.get(2 * member) + "," + ports.get(2 * member + 1);
    }

    private void invite(String name, String argument) throws Exception {
        Files.writeString(directory.resolve(name + ".txt"), works("cluster invite " + argument + " --ca admin/ca"));
    }

    private void start(String name) throws Exception {
        Path file = directory.resolve(name).resolve("raftkms.toml");
        Files.writeString(file, Files.readString(file).replaceAll("127.0.0.1:2668\\d", "127.0.0.1:0"));
        running.put(
                name,
                RunningMember.start(
                        configuration(name),
                        UpgradeFloor.VERSION,
                        (fault, detail, cause) -> faults.add(name + ": " + fault.name() + " " + detail),
                        Clock.systemUTC(),
                        new SecureRandom(),
                        level -> {},
                        /* warmUp= */ false));
    }

    private void awaitMembers(int count) {
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> running.values().stream()
                        .map(member -> member.member().group())
                        .allMatch(group -> group.settled()
                                && group.ids().size() == count
                                && group.ids().stream().map(MemberId::name).allMatch(running::containsKey)));
    }

    private List<String> names(String home) {
        return configuration(home).cluster().orElseThrow().members().stream()
                .map(member -> member.id().name())
                .toList();
    }

    private Configuration configuration(String home) {
        return ((ConfigurationReading.Valid)
                        ConfigurationFile.read(directory.resolve(home).resolve("raftkms.toml")))
                .configuration();
    }

    private void refused(String line, MessageCode code, String home) {
        assertThat(CommandRun.at(Instant.now(), directory, line.split(" ")).err())
                .contains(code.code())
                .doesNotContain("group of entry");
        assertThat(directory.resolve(home)).doesNotExist();
    }

    private String works(String line) {
        CommandRun run = CommandRun.at(Instant.now(), directory, line.split(" "));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
