package io.raftkms.signer.cli.init;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.program.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitCommandTest {
    @TempDir
    private Path directory;

    @Test
    void makesTheTreeOfTmkms() throws Exception {
        CommandRun run = CommandRun.in(directory, "init", "home");

        Path home = directory.resolve("home");
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(home.resolve("secrets/kms-identity.key")).isRegularFile();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve("secrets"))))
                .isEqualTo("rwx------");
        Configuration configuration = configuration(home.resolve("raftkms.toml"));
        assertThat(configuration.chains()).extracting(ChainSettings::id).containsExactly("cosmoshub-4");
        MemberSettings settings = configuration.memberSettings("", null);
        DataDirectory data = new DataDirectory(home.resolve("data"));
        Identity.read(data).require(data, settings.clusterId(), settings.self());
        Clock clock = Clock.fixed(CommandRun.NOW, ZoneOffset.UTC);
        assertThat(MemberTls.load(settings, "127.0.0.1", clock, (fault, detail) -> {}))
                .isNotNull();
    }

    @Test
    void printsCompleteCommandsAndServesTheFileNameOfTmkms() throws Exception {
        CommandRun run = CommandRun.in(directory, "init", "--chain-id", "c-1", "home");

        Path file = directory.resolve("home/raftkms.toml");
        assertThat(run.out())
                .containsSubsequence(
                        "softsign import priv_validator_key.json " + file.resolveSibling("secrets/c-1-consensus.key"),
                        "raftkms start -c " + file,
                        "raftkms chain take-over c-1 -c " + file);
        assertThat(Files.isSameFile(file.resolveSibling("tmkms.toml"), file)).isTrue();
    }

    @Test
    void knowsTheNetworksOfTmkms() {
        CommandRun run = CommandRun.in(directory, "init", "-n", "irishub,sentinelhub,osmosis,core,cosmoshub", "home");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(configuration(directory.resolve("home/raftkms.toml")).chains())
                .extracting(ChainSettings::id)
                .containsExactly("irishub-1", "sentinelhub-2", "osmosis-1", "core-1", "cosmoshub-4");
    }

    @Test
    void setsTheNetworkThatIsNamedOrThatTheChainIdShows() {
        CommandRun known = CommandRun.in(directory, "init", "--chain-id", "mocha-4", "known");
        CommandRun.in(directory, "init", "--chain-id", "own-1", "--network", "Greenfield", "named");

        assertThat(known.out()).contains("mocha-4", "Celestia", "network = \"celestia\".");
        assertThat(directory.resolve("known/raftkms.toml")).content().contains("\nnetwork = \"celestia\"\n");
        assertThat(directory.resolve("named/raftkms.toml")).content().contains("\nnetwork = \"greenfield\"\n");
        assertThat(CommandRun.in(directory, "init", "--network", "celestia", "none")
                        .err())
                .contains("--network needs --chain-id");
    }

    @Test
    void suggestsTheNetworkThatWasMeant() {
        CommandRun run = CommandRun.in(directory, "init", "-n", "osmosys", "home");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("did you mean osmosis?");
        assertThat(directory.resolve("home")).doesNotExist();
    }

    @Test
    void addsMembershipToATmkmsHomeAndKeepsTheRest() throws Exception {
        String toml = "[[chain]]\nid = \"c-1\"\n";
        Files.writeString(directory.resolve("tmkms.toml"), toml);
        Files.createDirectory(directory.resolve("secrets"));
        Files.writeString(directory.resolve("secrets/kms-identity.key"), "kept");

        CommandRun run = CommandRun.in(directory, "init", ".");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(directory.resolve("tmkms.toml")).hasContent(toml);
        assertThat(run.out()).contains("raftkms chain take-over c-1 -c " + directory.resolve("tmkms.toml"));
        assertThat(directory.resolve("secrets/kms-identity.key")).hasContent("kept");
        assertThat(directory.resolve("raftkms.toml")).doesNotExist();
        assertThat(directory.resolve("tls/member.pem")).isRegularFile();
        Identity identity = Identity.read(new DataDirectory(directory.resolve("data")));
        assertThat(configuration(directory.resolve("tmkms.toml"))
                        .memberSettings(identity.clusterId(), identity.member())
                        .members())
                .singleElement()
                .matches(member -> member.id().equals(identity.member()));
    }

    @Test
    void overwritesNothingTheSecondTime() throws Exception {
        CommandRun.in(directory, "init", "home");
        String identity = Files.readString(directory.resolve("home/data/identity.json"));

        CommandRun again = CommandRun.in(directory, "init", "home");

        assertThat(again.exitCode()).isEqualTo(11);
        assertThat(again.err()).startsWith("RK-1101 ");
        assertThat(directory.resolve("home/data/identity.json")).hasContent(identity);
    }

    @Test
    void aMemberThatLostItsIdentityDoesNotGetANewOne() throws Exception {
        CommandRun.in(directory, "init", "home");
        Files.delete(directory.resolve("home/data/identity.json"));

        CommandRun again = CommandRun.in(directory, "init", "home");

        assertThat(again.exitCode()).isEqualTo(22);
        assertThat(again.err()).startsWith("RK-2207 ").contains("raftkms.toml belongs to member ", " of cluster ");
        assertThat(directory.resolve("home/data/identity.json")).doesNotExist();
    }

    @Test
    void printsATakeOverOnlyForAChainThatWasChosen() {
        assertThat(CommandRun.in(directory, "init", "bare").out())
                .contains("raftkms status -c " + directory.resolve("bare/raftkms.toml"))
                .doesNotContain("take-over");
        assertThat(CommandRun.in(directory, "init", "-n", "cosmoshub", "named").out())
                .contains("chain take-over cosmoshub-4");
    }

    @ParameterizedTest
    @CsvSource({
        "gaia, gaia/config/genesis.json",
        "gaia/data, gaia/config/genesis.json",
        "gaia/data/kms, gaia/config/genesis.json",
        "home, home/data/priv_validator_state.json",
        "home, home/data/raft/log"
    })
    void refusesADataDirectoryThatIsNotItsOwn(String home, String file) throws Exception {
        Files.createDirectories(directory.resolve(file).getParent());
        Files.createFile(directory.resolve(file));

        CommandRun run = CommandRun.in(directory, "init", home);

        assertThat(run.exitCode()).isEqualTo(11);
        assertThat(run.err()).startsWith("RK-1101 ");
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile)).containsExactly(directory.resolve(file));
        }
    }

    @Test
    void acceptsANewVolumeForItsData() throws Exception {
        Files.createDirectories(directory.resolve("home/data/lost+found"));

        assertThat(CommandRun.in(directory, "init", "home").exitCode()).isZero();
    }

    private static Configuration configuration(Path file) {
        ConfigurationReading reading = ConfigurationFile.read(file);
        assertThat(reading).isInstanceOf(ConfigurationReading.Valid.class);
        return ((ConfigurationReading.Valid) reading).configuration();
    }
}
