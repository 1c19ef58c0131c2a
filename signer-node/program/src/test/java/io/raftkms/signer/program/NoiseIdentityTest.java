package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What {@code init} and {@code config check} say about the identity key for a node on {@code noise://}. */
class NoiseIdentityTest {
    /** The peer id that go-libp2p gives the seed 01..01. */
    private static final String PEER_ID = "12D3KooWK99VoVxNE7XzyBwXEzW7xhK7Gpv85r9F3V3fyKSUKPH5";

    private static final String LINE = "priv_validator_laddr = \"noise://" + PEER_ID + "@10.0.0.5:26658\"";

    @TempDir
    private Path home;

    @BeforeEach
    void writeAHomeWithANoiseAddress() throws IOException {
        Files.writeString(home.resolve("raftkms.toml"), """
                [[chain]]
                id = "c"
                [[validator]]
                chain_id = "c"
                addr = "noise://c92ac639b8a5487279e4cedfd4d77d8fbc9a577d@10.0.0.5:26658"
                secret_key = "identity.key"
                [[providers.softsign]]
                chain_ids = ["c"]
                path = "c.key"
                """);
        Files.writeString(home.resolve("identity.key"), "AQEB".repeat(10) + "AQE=");
        Files.setPosixFilePermissions(home.resolve("identity.key"), PosixFilePermissions.fromString("rw-------"));
        assertThat(CommandRun.in(
                                home,
                                "softsign",
                                "keygen",
                                home.resolve("c.key").toString())
                        .exitCode())
                .isZero();
    }

    @Test
    void initAndConfigCheckShowTheLineForTheNode() throws IOException {
        assertThat(CommandRun.in(home, "init", ".").out()).contains("peer id " + PEER_ID, LINE);
        assertThat(CommandRun.in(home, "config", "check", "raftkms.toml").out()).contains("peer id " + PEER_ID, LINE);
        JsonNode noise = new ObjectMapper()
                .readTree(CommandRun.in(home, "config", "check", "--json", "raftkms.toml")
                        .out())
                .get("noise");
        assertThat(noise.get(0).get("peer_id").asString()).isEqualTo(PEER_ID);
        assertThat(noise.get(0).get("line").asString()).isEqualTo(LINE);
    }

    @Test
    void initShowsThePeerIdOfANewHome() {
        assertThat(CommandRun.in(home, "init", "--json", "new").out()).containsPattern("\"12D3KooW\\w{44}\"");
    }

    @Test
    void aMissingKeyIsToBeCopiedFromAnotherMember() throws IOException {
        CommandRun.in(home, "init", ".");
        Files.delete(home.resolve("identity.key"));

        CommandRun run = CommandRun.in(home, "config", "check", "raftkms.toml");

        assertThat(run.exitCode()).isEqualTo(12);
        assertThat(run.err()).contains("noise://", "Copy the file from another member");
    }
}
