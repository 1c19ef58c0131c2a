package io.raftkms.signer.cli.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.daemon.relay.RelayProcess;
import io.raftkms.signer.program.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes homes of relays, and starts relays that must not run; no member runs. */
class RelayCommandsTest {
    @TempDir
    private Path directory;

    private CommandRun made;

    @BeforeEach
    void makeAClusterWithARelay() {
        made = run(
                0,
                "cluster init --chain-id c-1 --member a=10.0.0.1 --member b=host-b.example.com --member c=[fd00::3]"
                        + " --validator tcp://127.0.0.1:26658 --relay node --out out");
    }

    @Test
    void onlyTheRelayDialsTheNode() throws Exception {
        assertThat(made.out()).contains("26671 to the relay", "raftkms relay -c raftkms-relay/relay.toml");
        assertThat(directory.resolve("out/a/raftkms.toml")).content().doesNotContain("[[validator]]");
        assertThat(read("out/relay").members())
                .extracting(Object::toString)
                .containsExactly("10.0.0.1:26671", "host-b.example.com:26671", "[fd00::3]:26671");
        assertThat(identity("out/relay").chains()).containsExactly("c-1");
    }

    @Test
    void addsARelayForSeveralChains() throws Exception {
        run(
                0,
                "cluster relay add second --ca out/ca --member 10.0.0.1 --member [fd00::3]:7 --out second"
                        + " --chain-id c-1 --validator tcp://127.0.0.1:1 --chain-id Other_2.x --validator unix:///run/node.sock");

        assertThat(identity("second").name()).isEqualTo("second");
        assertThat(identity("second").chains()).containsExactly("c-1", "Other_2.x");
        assertThat(read("second").validators())
                .extracting(ValidatorSettings::chainId)
                .containsExactly("c-1", "Other_2.x");
        assertThat(read("second").members())
                .extracting(Object::toString)
                .containsExactly("10.0.0.1:26671", "[fd00::3]:7");
    }

    @Test
    void saysWhichCommandTakesWhichFile() {
        assertThat(run(10, "relay -c out/a/raftkms.toml").err()).contains("a member's configuration");
        assertThat(run(10, "cluster status -c out/relay/relay.toml").err())
                .contains("RK-1009", "a relay's configuration", "-c /var/lib/raftkms/raftkms.toml");
        assertThat(run(11, "relay").err()).contains("relay.toml does not exist", "cluster relay add");
    }

    @Test
    void namesEveryMistakeInItsFile() throws Exception {
        Files.writeString(directory.resolve("relay.toml"), """
                [relay]
                members = ["10.0.0.1"]
                [[validator]]
                chain_id = "c-1"
                addr = "tcp://127.0.0.1:1"
                key = "secrets/c-1.key"
                """);

        assertThat(run(10, "relay").err()).contains("relay.toml:2:", "host:port", "relay.toml:6:", "by its address");
    }

    @Test
    void doesNotStartForAChainThatItsCertificateLacks() throws Exception {
        Path file = directory.resolve("out/relay/relay.toml");
        Files.writeString(file, Files.readString(file).replace("\"c-1\"", "\"c-2\""));

        assertThatThrownBy(() -> start("out/relay"))
                .hasMessageContaining("allows c-1, but a [[validator]] has chain c-2");
    }

    @Test
    void doesNotStartWithTheCertificateOfAMember() throws Exception {
        for (String kind : List.of("pem", "key")) {
            Files.write(
                    directory.resolve("out/relay/tls/relay." + kind),
                    Files.readAllBytes(directory.resolve("out/a/tls/member." + kind)));
        }

        assertThatThrownBy(() -> start("out/relay")).hasMessageContaining("not to a relay");
    }

    private void start(String home) throws Exception {
        RelayProcess.start(read(home), UpgradeFloor.VERSION, Clock.systemUTC(), new SecureRandom())
                .close();
    }

    private RelayConfiguration read(String home) {
        return ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(directory.resolve(home + "/relay.toml")))
                .configuration();
    }

    private RelayIdentity identity(String home) throws MemberFaultException {
        return RelayIdentity.of(PemFiles.certificates(directory.resolve(home + "/tls/relay.pem"))
                        .get(0))
                .orElseThrow();
    }

    private CommandRun run(int exitCode, String line) {
        CommandRun run = CommandRun.in(directory, line.split(" "));
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        return run;
    }
}
