package io.raftkms.signer.cli.sudo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkms.signer.Main;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program as a process of root, on the home of another user. */
@Tag("slow")
class SudoTest {
    private static final int OWNER = 60_001;
    private static final int CALLER = 60_002;
    private static final int OTHER = 60_003;

    @TempDir
    private Path directory;

    private Path home;
    private Path ofCaller;

    private record Outcome(int exitCode, String output) {}

    @BeforeEach
    void makeHome() throws IOException {
        assumeTrue(Account.isRoot(), "only root can change its user");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        assumeTrue(
                isReachable(directory) && isReachable(Path.of("").toAbsolutePath()), "the owner reaches the classes");
        home = privateDirectory("home");
        Files.setAttribute(home, "unix:uid", OWNER);
        ofCaller = privateDirectory("caller");
    }

    @Test
    void readsTheHomeAsItsOwnerAndTheCallersFilesAsRoot() throws Exception {
        Outcome made = run("init", home.toString());
        assertThat(made.exitCode()).as(made.output()).isZero();
        assertThat(made.output()).contains("sudo raftkms ");
        Path key = home.resolve("secrets/kms-identity.key");
        Path copy = home.resolve("secrets/copy.key");

        assertThat(run("softsign", "export", key.toString(), "key.json").exitCode())
                .isZero();
        assertThat(run("softsign", "import", "key.json", copy.toString()).exitCode())
                .isZero();

        assertThat(copy).hasSameBinaryContentAs(key);
        assertThat(Inode.of(ofCaller.resolve("key.json")).uid()).isEqualTo(CALLER);
        try (Stream<Path> files = Files.walk(home)) {
            assertThat(files)
                    .allSatisfy(file -> assertThat(Inode.of(file).uid()).isEqualTo(OWNER));
        }

        Path link = Files.createSymbolicLink(home.resolve("link"), Files.copy(key, ofCaller.resolve("of-root.key")));
        assertThat(run("softsign", "show", link.toString()).output()).contains("RK-1103");
    }

    @Test
    void keysInTheDirectoryOfAnotherUserBelongToTheCaller() throws Exception {
        Path shared = Files.setAttribute(privateDirectory("shared"), "unix:uid", OTHER);
        Path ofMember = Files.createFile(home.resolve("raftkms.toml")).resolveSibling("key");
        Path withoutHome = shared.resolve("key");
        Path fromHome = shared.resolve("key.json");

        assertThat(run("softsign", "keygen", ofMember.toString()).output()).doesNotContain("warning");
        assertThat(List.of(
                        run("softsign", "keygen", withoutHome.toString()),
                        run("softsign", "export", ofMember.toString(), fromHome.toString())))
                .allSatisfy(outcome -> assertThat(outcome.output()).contains("warning: " + shared));

        assertThat(Inode.of(ofMember).uid()).isEqualTo(OWNER);
        assertThat(Inode.of(withoutHome).uid()).isEqualTo(CALLER);
        assertThat(Inode.of(fromHome).uid()).isEqualTo(CALLER);
    }

    private Outcome run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                reachableClassPath(),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(ofCaller.toFile()).redirectErrorStream(true);
        builder.environment().putAll(Map.of("SUDO_UID", "" + CALLER, "SUDO_GID", "" + CALLER));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }

    /** The JVM opens a jar when it first needs it, and the owner cannot enter root's Maven repository. */
    private String reachableClassPath() throws IOException {
        List<String> entries = new ArrayList<>();
        for (String entry : Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getProperty("java.class.path"))
                .toList()) {
            Path jar = Path.of(entry).toAbsolutePath();
            Path copy = directory.resolve(entries.size() + ".jar");
            boolean hidden =
                    Files.isRegularFile(jar) && !isReachable(jar.toRealPath().getParent());
            if (hidden && Files.notExists(copy)) {
                Files.copy(jar, copy);
            }
            entries.add((hidden ? copy : jar).toString());
        }
        return String.join(File.pathSeparator, entries);
    }

    private static boolean isReachable(Path place) throws IOException {
        return place == null || (Inode.of(place).has(0001) && isReachable(place.getParent()));
    }

    private Path privateDirectory(String name) throws IOException {
        return Files.createDirectory(
                directory.resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
}
