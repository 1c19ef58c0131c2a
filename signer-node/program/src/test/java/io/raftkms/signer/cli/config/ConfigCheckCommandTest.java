package io.raftkms.signer.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class ConfigCheckCommandTest {
    @TempDir
    private Path home;

    @Test
    void showsEveryErrorWithItsPlaceAndCode() throws IOException {
        Path file = Files.writeString(home.resolve("r.toml"), "[[chain]]\nidd = \"c\"\n[log]\nlevel = 3\n");

        CommandRun run = CommandRun.in(home, "config", "check", "r.toml");

        assertThat(run.exitCode()).isEqualTo(10);
        assertThat(run.out()).isEmpty();
        assertThat(run.err().lines())
                .anyMatch(line -> line.startsWith("RK-1005 " + file + ":1:1: "))
                .anyMatch(
                        line -> line.startsWith("RK-1004 " + file + ":2:1: ") && line.endsWith("did you mean \"id\"?"))
                .anyMatch(line -> line.startsWith("RK-1006 " + file + ":4:1: "))
                .contains("3 errors; docs/reference/messages.md explains the codes.");
    }

    @Test
    void printsProblemsAsJson() throws IOException {
        Files.writeString(home.resolve("r.toml"), "[log]\nlevel = \"loud\"\n");

        CommandRun run = CommandRun.in(home, "config", "check", "--json", "r.toml");

        assertThat(run.exitCode()).isEqualTo(10);
        JsonNode json = new ObjectMapper().readTree(run.out());
        assertThat(json.get("valid").asBoolean()).isFalse();
        JsonNode problem = json.get("problems").get(0);
        assertThat(problem.get("code").asString()).isEqualTo("RK-1008");
        assertThat(problem.get("line").asInt()).isEqualTo(2);
        assertThat(problem.get("column").asInt()).isEqualTo(1);
        assertThat(run.err()).isEmpty();
    }

    @Test
    void namesFilesThatAreNotThere() throws IOException {
        Files.writeString(
                home.resolve("r.toml"),
                "[[chain]]\nid = \"c\"\n[[validator]]\nchain_id = \"c\"\naddr = \"h:1\"\n[[providers.softsign]]\n"
                        + "chain_ids = [\"c\"]\npath = \"secrets/c.key\"\n");

        CommandRun run = CommandRun.in(home, "config", "check", "r.toml");

        assertThat(run.exitCode()).isEqualTo(12);
        assertThat(run.err())
                .contains("RK-1201 the consensus key of c, " + home.resolve("secrets/c.key") + ", does not exist")
                .contains(home.resolve("secrets/kms-identity.key").toString())
                .doesNotContain("RK-2010", "[tls]");
    }

    @Test
    void acceptsAnUntouchedDirectoryOfTmkmsAndWritesNothing() throws IOException {
        Path file = Files.writeString(home.resolve("tmkms.toml"), "[[chain]]\nid = \"c\"\n");

        CommandRun run = CommandRun.in(home, "config", "check", "tmkms.toml");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).endsWith("raftkms init " + home + "\n");
        assertThat(home.toFile().listFiles()).containsExactly(file.toFile());
    }

    @Test
    void refusesADirectoryOfTmkmsWhoseMemberHasLostItsData() throws IOException {
        Files.writeString(home.resolve("tmkms.toml"), "[[chain]]\nid = \"c\"\n");
        CommandRun.in(home, "init", ".");
        Files.delete(home.resolve("data/identity.json"));
        assertThat(CommandRun.in(home, "config", "check").err()).startsWith("RK-2010");

        Files.move(home.resolve("tls"), home.resolve("gone"));
        Files.writeString(home.resolve("signed.json"), "{}");
        assertThat(CommandRun.in(home, "config", "check").err()).startsWith("RK-2010");
    }

    @Test
    void settingThatOnlyTmkmsSupportsIsRemovedFromACopy() throws IOException {
        String chain = "[[chain]]\nid = \"c\"\n";
        Files.writeString(home.resolve("tmkms.toml"), chain + "state_hook = { cmd = [\"true\"] }\n");
        Path copy = home.resolve("raftkms.toml");

        for (CommandRun run : List.of(CommandRun.in(home, "config", "check"), CommandRun.in(home, "init", "."))) {
            assertThat(run.exitCode()).isEqualTo(10);
            assertThat(run.err()).contains("RK-1018", copy.toString());
        }

        Files.writeString(copy, chain);
        assertThat(CommandRun.in(home, "init", ".").out()).contains("raftkms start -c " + copy);
    }

    @Test
    void refusesANewHomeThatHasLostItsData() throws IOException {
        CommandRun.in(home, "init", "--chain-id", "c", ".");
        CommandRun.in(
                home,
                "softsign",
                "keygen",
                home.resolve("secrets/c-consensus.key").toString());
        assertThat(CommandRun.in(home, "config", "check").err()).isEmpty();

        Files.delete(home.resolve("data/identity.json"));

        assertThat(CommandRun.in(home, "config", "check").err()).startsWith("RK-2010");
    }

    @Test
    void tellsWhereToFindThePinThatANoiseAddressLacks() throws IOException {
        Files.writeString(
                home.resolve("r.toml"),
                "[[chain]]\nid = \"c\"\n[[validator]]\nchain_id = \"c\"\naddr = \"noise://10.0.0.5:26658\"\n");

        CommandRun run = CommandRun.in(home, "config", "check", "r.toml");

        assertThat(run.exitCode()).isEqualTo(10);
        assertThat(run.err()).contains("RK-1008 ", "noise://id@host:port", "cometbft show-node-id --libp2p");
    }

    @Test
    void tellsAMissingFileFromAWrongOne() {
        CommandRun run = CommandRun.in(home, "config", "check", "none.toml");

        assertThat(run.exitCode()).isEqualTo(11);
        assertThat(run.err()).startsWith("RK-1001 Configuration file missing\n").contains("To do: ");
    }
}
