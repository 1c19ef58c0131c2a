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
        String advice = creation(Map.of());

        assertThat(advice).containsPattern("(?m)raftkms chain take-over c-1$");
        assertThat(advice).contains("raftkms start -c " + directory.resolve("m/b/raftkms.toml"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tmkms.toml", "raftkms.toml", "relay.toml"})
    void anotherFileInTheCurrentDirectoryKeepsTheOption(String name) throws IOException {
        Files.createFile(directory.resolve(name));

        assertThat(creation(Map.of())).contains("take-over c-1 -c " + packaged());
    }

    @Test
    void aVariableThatNamesAnotherFileKeepsTheOption() {
        assertThat(creation(Map.of("TMKMS_CONFIG_FILE", "/etc/tmkms.toml"))).contains("take-over c-1 -c " + packaged());
    }

    @Test
    void jsonKeepsTheOption() {
        creation(Map.of());

        assertThat(run(Map.of(), "status --json").out()).contains("raftkms start -c " + packaged());
    }

    @Test
    void theAdviceOfAFailureIsShortToo() {
        run(Map.of(), "cluster init --member a=127.0.0.1 --out m");

        assertThat(run(Map.of(), "chain list").err()).contains("raftkms start").doesNotContain(" -c ");
    }

    private Path packaged() {
        return directory.resolve("m/a/raftkms.toml");
    }

    private String creation(Map<String, String> variables) {
        CommandRun run = run(
                variables,
                "cluster init --member a=127.0.0.1 --member b=127.0.0.1:300 --member c=127.0.0.1:400 --out m"
                        + " --chain-id c-1 --validator tcp://127.0.0.1:26658");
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
