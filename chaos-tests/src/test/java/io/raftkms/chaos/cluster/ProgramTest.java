package io.raftkms.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {
    private static final Instant BUILT = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path home;

    private Path source;
    private Path compiled;

    @BeforeEach
    void project() throws IOException {
        for (String module : List.of("protocol", "consensus", "signer-node/signing", "signer-node/program")) {
            Path sources = Files.createDirectories(home.resolve(module).resolve("src/main"));
            source = Files.createFile(sources.resolve("A.java"));
            at(BUILT.minusSeconds(1), source, sources);
        }
        compiled = home.resolve("signer-node/target/native/raftkms");
    }

    @Test
    void nativeProgramIsUsedIfNoSourceIsNewer() throws IOException {
        compile();

        assertThat(Program.current(home, "")).contains(compiled);
        assertThat(Program.current(home, "native")).contains(compiled);
        assertThat(Program.current(home, "jvm")).isEmpty();
    }

    @Test
    void olderOneIsPassedOverUnlessItIsAskedFor() throws IOException {
        compile();
        at(BUILT.plusSeconds(1), source);

        assertThat(Program.current(home, "")).isEmpty();
        assertThatThrownBy(() -> Program.current(home, "native"))
                .hasMessageContaining("A.java is newer")
                .hasMessageContaining(".ci/native");
    }

    @Test
    void missingOneIsAnErrorIfItIsAskedFor() {
        assertThat(Program.current(home, "")).isEmpty();
        assertThatThrownBy(() -> Program.current(home, "native")).hasMessageContaining("there is no");
    }

    private void compile() throws IOException {
        Files.createDirectories(compiled.getParent());
        Files.createFile(compiled, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        at(BUILT, compiled);
    }

    private static void at(Instant time, Path... files) throws IOException {
        for (Path file : files) {
            Files.setLastModifiedTime(file, FileTime.from(time));
        }
    }
}
