package io.raftkms.signer.home;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartLineTest {
    @TempDir
    private Path directory;

    private Path units;
    private Path configuration;

    @BeforeEach
    void makeAHomeAndAPlaceForUnits() throws IOException {
        units = Files.createDirectory(directory.resolve("units"));
        configuration = Files.createFile(
                Files.createDirectory(directory.resolve("my home")).resolve("raftkms.toml"));
    }

    private String line() {
        return new StartLine(List.of(directory.resolve("none"), units)).forMember(configuration);
    }

    @Test
    void withoutAUnitTheProgramItselfIsStarted() throws IOException {
        Files.writeString(units.resolve("other.service"), "ExecStart=/opt/raftkms/raftkms start -c /other.toml\n");

        assertThat(line()).isEqualTo("raftkms start -c '" + configuration + "'");
    }

    @Test
    void theUnitThatRunsTheMemberIsStarted() throws IOException {
        Files.writeString(
                units.resolve("signer-hub.service"),
                "[Service]\nExecStart=/opt/raftkms/raftkms start -c \"" + configuration + "\"\n");

        assertThat(line()).isEqualTo("systemctl start signer-hub");
    }

    /** As {@code systemctl edit} writes it. */
    @Test
    void aChangeOfAUnitCounts() throws IOException {
        Path changes = Files.createDirectory(units.resolve("raftkms.service.d"));
        Files.writeString(
                changes.resolve("override.conf"),
                "[Service]\nExecStart=\nExecStart=/opt/raftkms/raftkms start -c " + configuration + "\n");

        assertThat(line()).isEqualTo("systemctl start raftkms");
    }

    @Test
    void memberWhoseProcessExistsIsNotToBeStarted(@TempDir Path home) throws Exception {
        Path file = Files.createFile(home.resolve("raftkms.toml"));
        Process starting = new ProcessBuilder("sh", "-c", "echo; read line", "raftkms").start();
        try {
            assertThat(starting.getInputStream().read()).isPositive();
            Files.writeString(home.resolve("lock"), "process " + starting.pid() + "\n");
            assertThat(StartLine.ifSilent(file, home))
                    .contains("process " + starting.pid())
                    .doesNotContain(StartLine.of(file));
        } finally {
            starting.destroyForcibly().waitFor();
        }
        assertThat(StartLine.ifSilent(file, home)).contains(StartLine.of(file));
    }
}
