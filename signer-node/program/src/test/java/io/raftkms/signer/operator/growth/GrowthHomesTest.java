package io.raftkms.signer.operator.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.init.MemberPlans;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.TestEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrowthHomesTest {
    private static final String KEY = "not looked at";
    private static final String LOCAL = "tcp://127.0.0.1:26658";

    @TempDir
    private Path directory;

    private Environment environment;
    private Path configuration;

    @BeforeEach
    void makeAClusterOfOne() throws Exception {
        environment = TestEnvironment.of(
                Clock.fixed(Instant.parse("2026-11-22T12:00:00Z"), ZoneOffset.UTC),
                new SecureRandom(),
                Map.of(),
                directory);
        Path home = Files.createDirectories(directory.resolve("one"));
        Files.createDirectories(home.resolve("secrets"));
        Files.writeString(home.resolve("secrets/c-1.key"), KEY);
        configuration = home.resolve("tmkms.toml");
        Files.writeString(configuration, """
                [[chain]]
                id = "c-1"
                key_format = { type = "hex" }
                state_file = "state/c-1.json"
                [[chain]]
                id = "c-2"
                key_format = { type = "hex" }
                [[validator]]
                chain_id = "c-1"
                addr = "tcp://127.0.0.1:26658"
                secret_key = "secrets/kms-identity.key"
                [[validator]]
                chain_id = "c-2"
                addr = "tcp://10.0.0.9:26658"
                secret_key = "/etc/keys/kms-identity.key"
                [[providers.softsign]]
                chain_ids = ["c-1"]
                key_type = "consensus"
                path = "secrets/c-1.key"
                [[providers.softsign]]
                chain_ids = ["c-2"]
                key_type = "consensus"
                path = "/etc/keys/c-2.key"
                """);
    }

    @Test
    void everyNewHomeSignsAsTheOldOneWithAnIdentityOfItsOwn() throws Exception {
        GrowthHomes homes = homes(Map.of(LOCAL, "tcp://10.0.0.8:26658"), "10.0.0.1", "10.0.0.2", "10.0.0.3");
        Path out = directory.resolve("out");

        Growth written = homes.write(homes.plan(old()), out, List.of());

        assertThat(Growth.in(out)).contains(written);
        assertThat(written.keysElsewhere()).containsExactly("/etc/keys/c-2.key", "/etc/keys/kms-identity.key");
        assertThat(written.keys()).containsExactly(new Growth.Key("c-1", "aa"));
        assertThat(written.caFingerprint()).isNotEmpty();
        for (String name : List.of("a", "b", "c")) {
            Configuration made = read(out.resolve(name).resolve("raftkms.toml"));
            assertThat(made.cluster().orElseThrow().id()).isEqualTo(written.clusterId());
            assertThat(made.cluster().orElseThrow().members()).hasSize(3);
            assertThat(made.cluster().orElseThrow().allowEven()).isFalse();
            assertThat(made.validators())
                    .extracting(one -> one.address().toString())
                    .containsExactly("tcp://10.0.0.8:26658", "tcp://10.0.0.9:26658");
            assertThat(made.validators().get(0).secretKey()).exists();
            assertThat(made.file())
                    .as("the state from before the old member is older than what is sealed there")
                    .content()
                    .doesNotContain("state_file");
            Path key = out.resolve(name).resolve("secrets/c-1.key");
            assertThat(key).hasContent(KEY);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                    .isEqualTo("rw-------");
            Identity identity =
                    Identity.read(new DataDirectory(out.resolve(name).resolve("data")));
            assertThat(identity.joins()).isFalse();
            assertThat(identity.member().name()).isEqualTo(name);
        }
    }

    /** A new identity key in this file would be taken for the validator's key. */
    @Test
    void fileThatIsIdentityAndConsensusKeyInOneStaysTheConsensusKey() throws Exception {
        Files.writeString(
                configuration, Files.readString(configuration).replace("secrets/kms-identity.key", "secrets/c-1.key"));
        GrowthHomes homes = homes(Map.of(), "127.0.0.1", "127.0.0.1", "127.0.0.1");

        homes.write(homes.plan(old()), directory.resolve("out"), List.of());

        assertThat(directory.resolve("out/b/secrets/c-1.key")).hasContent(KEY);
    }

    @Test
    void addressOfThisMachineIsOfNoUseElsewhere() {
        assertThatThrownBy(() ->
                        homes(Map.of(), "10.0.0.1", "127.0.0.1", "127.0.0.1").plan(old()))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("RK-2709")
                .hasMessageContaining(LOCAL + " can be reached only from this machine");
        assertThat(homes(Map.of(), "127.0.0.1", "127.0.0.1", "127.0.0.1").plan(old()))
                .isNotNull();
    }

    @Test
    void addressThatNobodyHasIsNamed() {
        assertThatThrownBy(() -> homes(Map.of("tcp://1.1.1.1:1", "tcp://2.2.2.2:2"), "10.0.0.1", "10.0.0.2", "10.0.0.3")
                        .plan(old()))
                .hasMessageContaining("no validator node at tcp://1.1.1.1:1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void homesForANodeOnNoiseShareTheOldIdentityOrANewOne(boolean hadOne) throws Exception {
        Path old = directory.resolve("one/secrets/kms-identity.key");
        if (hadOne) {
            CommandRun.in(directory, "softsign", "keygen", old.toString());
        }
        GrowthHomes homes = homes(
                Map.of(LOCAL, "noise://" + "ab".repeat(20) + "@10.0.0.8:26658"), "10.0.0.1", "10.0.0.2", "10.0.0.3");
        Path out = directory.resolve("out");

        homes.write(homes.plan(old()), out, List.of());

        for (String name : List.of("a", "b", "c")) {
            assertThat(out.resolve(name + "/secrets/kms-identity.key"))
                    .hasSameTextualContentAs(hadOne ? old : out.resolve("a/secrets/kms-identity.key"));
        }
    }

    @Test
    void homesOfOthersAreNotTaken() throws Exception {
        GrowthHomes homes = homes(Map.of(), "127.0.0.1", "127.0.0.1", "127.0.0.1");
        Path out = directory.resolve("out");
        Growth written = homes.write(homes.plan(old()), out, List.of());

        written.requireMembers(out, plans("127.0.0.1", "127.0.0.1", "127.0.0.1"));
        written.requireMadeFor(out, "single-1", "one#0101010101010101");
        assertThatThrownBy(() -> written.requireMembers(out, plans("127.0.0.1", "127.0.0.2", "127.0.0.1")))
                .hasMessageContaining("RK-2711");
        assertThatThrownBy(() -> written.requireMadeFor(out, "single-2", "one#0101010101010101"))
                .hasMessageContaining("RK-2711");
        Files.writeString(out.resolve(Growth.FILE), "{\"form\": 1");
        assertThatThrownBy(() -> Growth.in(out)).hasMessageContaining("RK-2711");
    }

    private GrowthHomes homes(Map<String, String> validators, String... hosts) {
        return new GrowthHomes(environment, read(configuration), plans(hosts), validators);
    }

    private List<MemberPlan> plans(String... hosts) {
        List<MemberArgument> members = new ArrayList<>();
        for (int i = 0; i < hosts.length; i++) {
            members.add(MemberArgument.parse(
                    List.of("a", "b", "c").get(i) + "=" + hosts[i] + ":" + (26670 + 2 * i) + ",http=" + (26680 + i)));
        }
        return new MemberPlans(environment.random()).plan(members);
    }

    private static ClusterReport old() {
        MemberFacts facts = new MemberFactsBuilder("1")
                .keys(List.of(new MemberFacts.Key("c-1", "aa", true)))
                .build();
        ClusterReport.Member self = new ClusterReport.Member(
                "one", "0101010101010101", "127.0.0.1:26670", "leader", true, null, null, facts, false);
        return new ClusterReport(
                true, null, null, "single-1", "one", "one", 1, 1, 1, List.of(self), List.of(), List.of(), null, null);
    }

    private static Configuration read(Path file) {
        ConfigurationReading reading = ConfigurationFile.read(file);
        assertThat(reading).isInstanceOf(ConfigurationReading.Valid.class);
        return ((ConfigurationReading.Valid) reading).configuration();
    }
}
