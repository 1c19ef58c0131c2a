package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Advice names the configuration only if the command would not find it by itself. */
class DefaultConfigurationTest {
    @TempDir
    private Path directory;

    @Test
    void onlyThePackagedFileIsLeftOut() {
        String advice = addition(Map.of(), "");

        assertThat(advice).containsPattern("(?m)raftkms cluster add 'd#\\S+'$");
        assertThat(advice).contains("raftkms start -c " + directory.resolve("d/raftkms.toml"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tmkms.toml", "raftkms.toml", "relay.toml"})
    void anotherFileInTheCurrentDirectoryKeepsTheOption(String name) throws IOException {
        Files.createFile(directory.resolve(name));

        assertThat(addition(Map.of(), "")).contains("' -c " + packaged());
    }

    @Test
    void aVariableThatNamesAnotherFileKeepsTheOption() {
        assertThat(addition(Map.of("TMKMS_CONFIG_FILE", "/etc/tmkms.toml"), "")).contains("' -c " + packaged());
    }

    @Test
    void jsonKeepsTheOption() {
        assertThat(addition(Map.of(), " --json")).contains("' -c HOME/raftkms.toml");
    }

    @Test
    void theAdviceOfAFailureIsShortToo() {
        run(Map.of(), "cluster init --member a=127.0.0.1 --out m");

        assertThat(run(Map.of(), "chain list").err()).contains("raftkms start").doesNotContain(" -c ");
    }

    private Path packaged() {
        return directory.resolve("m/a/raftkms.toml");
    }

    private String addition(Map<String, String> variables, String options) {
        run(Map.of(), "cluster init --member a=127.0.0.1 --out m");
        CommandRun run = run(variables, "cluster add d=127.0.0.1:300 --ca m/ca --out d -c " + packaged() + options);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private CommandRun run(Map<String, String> variables, String line) {
        String[] arguments = line.split(" ", -1);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commandLine = Program.commandLine(
                TestEnvironment.of(
                        Clock.systemUTC(),
                        new SecureRandom(),
                        variables,
                        directory,
                        Optional.of(packaged().getParent())),
                arguments);
        commandLine.setOut(new PrintWriter(out));
        commandLine.setErr(new PrintWriter(err));
        return new CommandRun(commandLine.execute(arguments), out.toString(), err.toString());
    }
}
