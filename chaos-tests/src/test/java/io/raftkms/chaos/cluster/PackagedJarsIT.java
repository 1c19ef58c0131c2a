package io.raftkms.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

/** The jars that the build puts beside the program. */
class PackagedJarsIT {
    @Test
    void noneIsSignedAndMultiReleaseJarsStayMultiRelease() throws IOException {
        int severalVersions = 0;
        for (Path file : Program.of(Path.of(System.getProperty("raftkms.home"))).jars()) {
            try (JarFile jar = new JarFile(file.toFile())) {
                assertThat(jar.stream().map(entry -> entry.getName()))
                        .as(file.toString())
                        .noneMatch(name -> name.matches("META-INF/[^/]+\\.(SF|RSA|DSA|EC)"));
                boolean versions =
                        jar.stream().anyMatch(entry -> entry.getName().startsWith("META-INF/versions/"));
                if (versions && file.getFileName().toString().startsWith("bcprov")) {
                    assertThat(jar.isMultiRelease()).as(file.toString()).isTrue();
                    severalVersions++;
                }
            }
        }
        assertThat(severalVersions).isEqualTo(1);
    }

    /** The program reads its version there. */
    @Test
    void ownJarsNameTheirVersion() throws IOException {
        List<Path> own = Program.of(Path.of(System.getProperty("raftkms.home"))).jars().stream()
                .filter(file -> file.getFileName().toString().startsWith("raftkms-"))
                .toList();
        assertThat(own).isNotEmpty();
        for (Path file : own) {
            try (JarFile jar = new JarFile(file.toFile())) {
                assertThat(jar.getManifest().getMainAttributes().getValue("Implementation-Version"))
                        .as(file.toString())
                        .isNotNull();
            }
        }
    }
}
