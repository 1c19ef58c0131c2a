package io.raftkms.signer.cli.sudo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkms.signer.Main;
import io.raftkms.signer.Project;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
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
@Tag("long")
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
        assertThat(isReachable(directory))
                .as("other users can enter %s", directory)
                .isTrue();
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

    @Test
    void newHomesInTheDirectoryOfAnotherUserBelongToTheCaller() throws Exception {
        Path shared = Files.setAttribute(privateDirectory("shared"), "unix:uid", OTHER);
        Path link = Files.createSymbolicLink(directory.resolve("link"), privateDirectory("of-root"));
        Files.setAttribute(link, "unix:uid", OTHER, LinkOption.NOFOLLOW_LINKS);

        Outcome made = run(("cluster init --member a=a.example --member b=b.example --member c=c.example --out "
                        + shared.resolve("new"))
                .split(" "));
        assertThat(made.exitCode()).as(made.output()).isZero();
        assertThat(run("softsign", "keygen", link.resolve("key").toString()).output())
                .contains("warning: " + link);

        try (Stream<Path> files = Stream.concat(Files.walk(shared.resolve("new")), Stream.of(link.resolve("key")))) {
            assertThat(files)
                    .allSatisfy(file -> assertThat(Inode.of(file).uid()).isEqualTo(CALLER));
        }
    }

    @Test
    void newHomesInTheCallersDirectoryBelongToTheCaller() throws Exception {
        Files.setAttribute(ofCaller, "unix:uid", CALLER);

        Outcome made =
                run("cluster init --member a=a.example --member b=b.example --member c=c.example --out new".split(" "));

        assertThat(made.exitCode()).as(made.output()).isZero();
        try (Stream<Path> files = Files.walk(ofCaller)) {
            assertThat(files)
                    .allSatisfy(file -> assertThat(Inode.of(file).uid()).isEqualTo(CALLER));
        }
    }

    @Test
    void becomesTheOwnerWithoutATemporaryDirectory() throws Exception {
        Path missing = directory.resolve("missing");

        Outcome made = run(List.of("-Djava.io.tmpdir=" + missing, "-Duser.home=" + missing), "init", home.toString());

        assertThat(made.exitCode()).as(made.output()).isZero();
        assertThat(Inode.of(home.resolve("raftkms.toml")).uid()).isEqualTo(OWNER);
        assertThat(missing).doesNotExist();
    }

    /** On a full disk, or with a noexec /tmp, the program can use only the libraries that the build has unpacked. */
    @Test
    void buildUnpacksTheNativeLibraries() throws Exception {
        Path lib = Files.createDirectory(directory.resolve("lib"));
        for (String entry : Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getProperty("java.class.path"))
                .filter(jar -> jar.endsWith(".jar"))
                .toList()) {
            Path link = lib.resolve(Path.of(entry).getFileName());
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, Path.of(entry).toAbsolutePath());
        }
        Path libraries = directory.resolve("libraries");
        ProcessBuilder unpack = new ProcessBuilder(
                Project.root().resolve("deploy/build/dist/libraries").toString(),
                directory.toString(),
                System.getProperty("os.arch").replace("amd64", "x86_64"),
                libraries.toString());
        unpack.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Outcome unpacked = outcome(unpack);
        assertThat(unpacked.exitCode()).as(unpacked.output()).isZero();
        assertThat(libraries.resolve("libblst.so")).isRegularFile();
        assertThat(libraries).isDirectoryContaining("glob:**epoll*.so");
    }

    private Outcome run(String... arguments) throws IOException, InterruptedException {
        return run(List.of(), arguments);
    }

    private Outcome run(List<String> options, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Project.root().resolve("deploy/build/dist/jvm.options"),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                reachableClassPath(),
                Main.class.getName()));
        command.addAll(1, options);
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(ofCaller.toFile());
        builder.environment().putAll(Map.of("SUDO_UID", "" + CALLER, "SUDO_GID", "" + CALLER));
        return outcome(builder);
    }

    private static Outcome outcome(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }

    /**
     * The JVM opens a jar or a class file when it first needs it. The owner cannot enter root's Maven repository, nor a
     * clone in a private home such as that of a CI runner, so these entries are copied.
     */
    private String reachableClassPath() throws IOException {
        List<String> entries = new ArrayList<>();
        for (String entry : Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getProperty("java.class.path"))
                .toList()) {
            Path original = Path.of(entry).toAbsolutePath();
            Path copy = directory.resolve(entries.size() + "-" + original.getFileName());
            boolean hidden =
                    Files.exists(original) && !isReachable(original.toRealPath().getParent());
            if (hidden && Files.notExists(copy)) {
                copyTree(original.toRealPath(), copy);
            }
            entries.add((hidden ? copy : original).toString());
        }
        return String.join(File.pathSeparator, entries);
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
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
