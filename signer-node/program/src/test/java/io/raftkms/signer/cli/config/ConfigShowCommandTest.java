package io.raftkms.signer.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigShowCommandTest {
    @TempDir
    private Path directory;

    @Test
    void whatItPrintsIsAValidFileWithoutASecret() throws IOException {
        String secret = Home.cluster(directory.resolve("cluster"));
        Home home = new Home(directory.resolve("cluster/a"));

        CommandRun run = CommandRun.in(
                directory, "config", "show", "-c", home.configuration().toString());

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out())
                .contains("self = \"a\"", "# raftkms.toml:", "# default")
                .contains("\"" + home.data("admin.sock") + "\"")
                .doesNotContain(secret);
        Path shown = Files.writeString(home.path().resolve("shown.toml"), run.out());
        assertThat(CommandRun.in(directory, "config", "check", shown.toString()).exitCode())
                .isZero();
    }

    @Test
    void errorsOfTheFileAreTold() throws IOException {
        Files.writeString(directory.resolve("raftkms.toml"), "[log]\nlevel = \"loud\"\n");

        CommandRun run = CommandRun.in(directory, "config", "show");

        assertThat(run.exitCode()).isEqualTo(10);
        assertThat(run.err()).startsWith("RK-1008 ");
        assertThat(run.out()).isEmpty();
    }
}
