package io.raftkms.signer.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenJarsTest {
    @TempDir
    Path directory;

    @Test
    void noticesAJarThatJavaCouldNotOpenAtFirst(@TempDir Path place) throws Exception {
        Path late = place.resolve("late [1] 100%.jar");
        URL[] path = {late.toUri().toURL()};
        try (URLClassLoader unlucky = new URLClassLoader(path, null);
                URLClassLoader restarted = new URLClassLoader(path, null)) {
            assertThat(unlucky.getResource("anything")).isNull();
            new JarOutputStream(Files.newOutputStream(late), new Manifest()).close();

            assertThatThrownBy(() -> OpenJars.requireAll(unlucky, late.toString()))
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            failed -> assertThat(failed.exitCode().code()).isEqualTo(30));
            OpenJars.requireAll(restarted, late.toString());
        }
    }

    @Test
    void readsTheOldContentAfterAnUpgradeHasReplacedOneJarAndDeletedAnother() throws IOException {
        Path replaced = jar("replaced.jar", "first", "old");
        Path deleted = jar("deleted.jar", "second", "old");
        URL[] path = {replaced.toUri().toURL(), deleted.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(path, null)) {
            OpenJars.hold(loader);

            Files.move(jar("new.jar", "first", "new"), replaced, StandardCopyOption.ATOMIC_MOVE);
            Files.delete(deleted);

            assertThat(read(loader, "first")).isEqualTo("old");
            assertThat(read(loader, "second")).isEqualTo("old");
        }
    }

    private Path jar(String name, String entry, String content) throws IOException {
        Path jar = directory.resolve(name);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), new Manifest())) {
            out.putNextEntry(new JarEntry(entry));
            out.write(content.getBytes(UTF_8));
        }
        return jar;
    }

    private static String read(ClassLoader loader, String resource) throws IOException {
        try (InputStream in = loader.getResourceAsStream(resource)) {
            assertThat(in).as(resource).isNotNull();
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
