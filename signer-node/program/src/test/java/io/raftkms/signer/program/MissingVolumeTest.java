package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A start before the volume of the home or of its data is mounted. */
@NullMarked
@Timeout(30)
@ExtendWith(RestoredProcess.class)
class MissingVolumeTest {
    /** What can be at the place of a volume that is not mounted. */
    enum Layout {
        NOTHING,
        EMPTY_DIRECTORY,
        LOST_AND_FOUND,
        HIDDEN_FILE,
        NESTED_MOUNT_POINT,
        DEAD_LINK,
        LINK_TO_EMPTY_DIRECTORY;

        Path create(Path place, Path elsewhere) throws IOException {
            return switch (this) {
                case NOTHING -> place;
                case EMPTY_DIRECTORY -> Files.createDirectory(place);
                case LOST_AND_FOUND ->
                    Files.createFile(
                            Files.createDirectories(place.resolve("lost+found")).resolve("#12"));
                case HIDDEN_FILE ->
                    Files.createFile(Files.createDirectory(place).resolve(".profile"));
                case NESTED_MOUNT_POINT -> Files.createDirectories(place.resolve("data"));
                case DEAD_LINK -> Files.createSymbolicLink(place, elsewhere);
                case LINK_TO_EMPTY_DIRECTORY -> Files.createSymbolicLink(place, Files.createDirectory(elsewhere));
            };
        }
    }

    @TempDir
    private Path directory;

    private Path home;

    @BeforeEach
    void memberWithoutData() throws IOException {
        home = directory.resolve("home");
        assertThat(CommandRun.in(directory, "init", "home").exitCode()).isZero();
        String key = home.resolve("secrets/cosmoshub-4-consensus.key").toString();
        assertThat(CommandRun.in(home, "softsign", "keygen", key).exitCode()).isZero();
        Files.move(home.resolve("data"), directory.resolve("volume"));
    }

    @ParameterizedTest
    @EnumSource
    void missingDataIsRetriedAndNothingIsCreated(Layout layout) throws IOException {
        layout.create(home.resolve("data"), directory.resolve("mnt"));

        assertRetried("home/raftkms.toml");
    }

    @ParameterizedTest
    @EnumSource
    void missingHomeIsRetriedAndNothingIsCreated(Layout layout) throws IOException {
        layout.create(directory.resolve("late"), directory.resolve("mnt"));

        assertRetried("late/raftkms.toml");
        assertRetried("late/a/raftkms.toml");
    }

    @ParameterizedTest
    @EnumSource
    void keyOnAMissingVolumeIsRetried(Layout layout) throws IOException {
        layout.create(directory.resolve("late"), directory.resolve("mnt"));

        assertKeyIsRetried("path = \"" + directory.resolve("late/key") + "\"");
    }

    @Test
    void passphraseOnAMissingVolumeIsRetried() throws IOException {
        Path pass = Files.writeString(directory.resolve("pass"), "a long passphrase");
        Files.setPosixFilePermissions(pass, PosixFilePermissions.fromString("rw-------"));
        String encrypt = "softsign encrypt %1$s/cosmoshub-4-consensus.key %1$s/locked --passphrase-file %2$s"
                .formatted(home.resolve("secrets"), pass);
        assertThat(CommandRun.line(home, encrypt).exitCode()).isZero();

        assertKeyIsRetried("path = \"secrets/locked\"\npassphrase_file = \"" + directory.resolve("late/pass") + "\"");
    }

    private void assertKeyIsRetried(String settings) throws IOException {
        Files.move(directory.resolve("volume"), home.resolve("data"));
        Path file = home.resolve("raftkms.toml");
        Files.writeString(file, Files.readString(file).replaceFirst("(?m)^path = .*consensus.key.*", settings));

        CommandRun run = CommandRun.in(directory, "start", "-c", "home/raftkms.toml");

        assertThat(run.err()).contains("RK-1406 ", directory.resolve("late").toString());
        assertThat(run.exitCode()).isEqualTo(14);
    }

    @Test
    void linkedConfigurationIsRetried() throws IOException {
        Files.createSymbolicLink(home.resolve("linked.toml"), directory.resolve("mnt/raftkms.toml"));

        assertRetried("home/linked.toml");
    }

    @Test
    void homeWithLinkedDataIsNotTakenForADirectoryOfTmkms() throws IOException {
        Path single = Files.createDirectory(directory.resolve("single"));
        Files.writeString(single.resolve("tmkms.toml"), "[[chain]]\nid = \"c\"\n");
        Files.createSymbolicLink(single.resolve("data"), directory.resolve("mnt"));

        assertRetried("single/tmkms.toml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run.json", "peers.json", "watermark", "raft"})
    void partOfTheStateIsRefusedForSafety(String name) throws IOException {
        Files.createFile(Files.createDirectory(home.resolve("data")).resolve(name));

        CommandRun run = CommandRun.in(directory, "start", "-c", "home/raftkms.toml");

        assertThat(run.err()).startsWith("RK-2010 ");
        assertThat(run.exitCode()).isEqualTo(20);
    }

    @Test
    void wrongFileNameInAHomeIsNotRetried() {
        CommandRun run = CommandRun.in(directory, "start", "-c", "home/raftkms.tom");

        assertThat(run.err()).startsWith("RK-1001 ");
        assertThat(run.exitCode()).isEqualTo(11);
    }

    private void assertRetried(String configuration) throws IOException {
        List<Path> before = files();

        CommandRun run = CommandRun.in(directory, "start", "-c", configuration);

        assertThat(run.err()).startsWith("RK-1406 ").hasLineCount(3);
        assertThat(run.exitCode()).isEqualTo(14);
        assertThat(files()).isEqualTo(before);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.sorted().toList();
        }
    }
}
