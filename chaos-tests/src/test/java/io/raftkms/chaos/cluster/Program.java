package io.raftkms.chaos.cluster;

import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The program under test. The suites name the launcher of a release in {@code RAFTKMS_LAUNCHER}. Without a launcher, as for a
 * changed or an older build, a JVM runs the jars in {@code signer-node/target}.
 *
 * @param home root of the project
 * @param launcher a release's {@code bin/raftkms}, which then starts every process with its own flags
 * @param asUnit whether the launcher runs members and relays as their systemd units do
 * @param sharedClasses archive of classes that the JVM maps instead of reading the jars
 * @param replaced entries of the class path that come before the program's own classes: directories, or all jars of one
 * @param traced see {@link #tracedIn}
 */
public record Program(
        Path home,
        Optional<Path> launcher,
        boolean asUnit,
        Optional<Path> sharedClasses,
        List<Path> replaced,
        Optional<Path> traced) {
    /**
     * A member that must not run has said why and ended within this time. It asks the others for up to 30 s, and a
     * start on a busy machine may take as long.
     */
    public static final Duration REFUSED_WITHIN = Duration.ofSeconds(90);

    private static final Duration INSPECTION = Duration.ofSeconds(30);
    private static final Duration TRAINED = Duration.ofSeconds(120);
    private static final String MAIN = "io.raftkms.signer.Main";

    /** Every process runs on the Java of the tests. */
    public static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    /**
     * How a command ended.
     *
     * @param output what it printed
     * @param errors what it printed to standard error
     */
    public record Outcome(int exitCode, String output, String errors) implements Serializable {}

    public Program(
            Path home, Optional<Path> launcher, boolean asUnit, Optional<Path> sharedClasses, List<Path> replaced) {
        this(home, launcher, asUnit, sharedClasses, replaced, Optional.empty());
    }

    /**
     * Every process runs with {@code --verbose}, and has this temporary directory. Call this after the other variants.
     */
    public Program tracedIn(Path temporary) {
        return new Program(home, launcher, asUnit, sharedClasses, replaced, Optional.of(temporary));
    }

    private List<String> withVerbose(List<String> arguments) {
        return traced.isEmpty()
                ? List.copyOf(arguments)
                : Stream.concat(arguments.stream(), Stream.of("--verbose")).toList();
    }

    /** The program of the project around the current directory, or around {@code raftkms.home}. */
    public static Program find() {
        Path home = project();
        Optional<Path> launcher = Optional.ofNullable(System.getenv("RAFTKMS_LAUNCHER"))
                .map(file -> Path.of(file).toAbsolutePath());
        return launcher.isPresent()
                ? new Program(home, launcher, false, Optional.empty(), List.of())
                : of(home).withSharedClasses();
    }

    private static Path project() {
        Path start =
                Path.of(System.getProperty("raftkms.home", "")).toAbsolutePath().normalize();
        for (Path home = start; home != null; home = home.getParent()) {
            if (Files.exists(home.resolve("signer-node/pom.xml"))) {
                return home;
            }
        }
        throw new IllegalStateException("no project around " + start);
    }

    /**
     * The program as built in another checkout, on the JVM that runs this code.
     *
     * @param home root of that checkout
     */
    public static Program of(Path home) {
        return new Program(home.toAbsolutePath(), Optional.empty(), false, Optional.empty(), List.of());
    }

    /** The runtime in one word: {@code launcher} or, for example, {@code jdk25}. */
    public String runtime() {
        return launcher.isPresent() ? "launcher" : "jdk" + Runtime.version().feature();
    }

    /** With the release's own flags instead of the suites' quick start, and under the memory limits of the units. */
    public Program asInProduction() {
        return new Program(home, launcher, true, sharedClasses, replaced);
    }

    /**
     * Another build: this one, with some classes replaced.
     *
     * @param classes a directory of compiled classes
     */
    public Program with(Path classes) {
        return new Program(
                home,
                Optional.empty(),
                false,
                Optional.empty(),
                Stream.concat(Stream.of(classes), replaced.stream()).toList());
    }

    /**
     * The program with an archive of the classes that a running member had loaded. Tests start some hundred processes,
     * and with the archive each takes a third of the processor time until it serves. The program's own training run makes
     * it, and makes it again when a jar or the JVM has changed: the JVM passes over an archive that does not fit, without
     * a word.
     */
    public Program withSharedClasses() {
        try {
            Optional<String> training = trainingClass();
            if (training.isEmpty()) {
                return this;
            }
            Path directory = Files.createDirectories(home.resolve("chaos-tests/target"));
            Path archive =
                    directory.resolve("shared-classes-" + Runtime.version().feature() + ".jsa");
            Path madeFrom = archive.resolveSibling(archive.getFileName() + ".of");
            try (FileChannel channel = FileChannel.open(
                            directory.resolve("shared-classes.lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
                    FileLock held = channel.lock()) {
                String files = filesOfClasses();
                boolean fits = Files.exists(archive)
                        && Files.exists(madeFrom)
                        && Files.readString(madeFrom).equals(files);
                if (held.isValid() && !fits) {
                    train(training.get(), archive);
                    Files.writeString(madeFrom, files);
                }
            }
            return new Program(home, Optional.empty(), false, Optional.of(archive), replaced);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the archive of classes was made", e);
        }
    }

    /** Size and time of every jar, by which the JVM recognises them, and of the JVM itself. */
    private String filesOfClasses() throws IOException {
        List<Path> files = new ArrayList<>(jars());
        files.add(JAVA.toRealPath().resolveSibling("../lib/modules").normalize());
        StringBuilder text = new StringBuilder();
        for (Path file : files.stream().sorted().toList()) {
            text.append(file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file) + "\n");
        }
        return text.toString();
    }

    /** Older builds have it in other packages, and the first ones have none. */
    private Optional<String> trainingClass() throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("signer-node"))) {
            return files.filter(file -> file.endsWith("TrainingRun.java"))
                    .map(file -> file.toString()
                            .replaceAll(".*/src/main/java/|\\.java$", "")
                            .replace('/', '.'))
                    .findFirst();
        }
    }

    private void train(String training, Path archive) throws IOException, InterruptedException {
        Path place = Workplace.create();
        Path made = archive.resolveSibling(archive.getFileName() + ".new");
        List<String> command = new ArrayList<>(
                command(List.of("-Xmx192m"), List.of(place.resolve("home").toString())));
        command.add(1, "-XX:ArchiveClassesAtExit=" + made);
        command.set(command.indexOf(MAIN), training);
        Outcome outcome = run(TRAINED, command, Path.of("/dev/null"));
        if (!Files.exists(made)) {
            throw new IllegalStateException("the training run left no archive: " + outcome.output() + outcome.errors());
        }
        Files.move(made, archive, StandardCopyOption.ATOMIC_MOVE);
        Workplace.remove(place);
    }

    /** The command line of a process, such as a member or a bench. */
    public List<String> serving(String... arguments) throws IOException {
        return command(List.of("-Xms64m", "-Xmx192m"), List.of(arguments));
    }

    /** Runs a command to its end. */
    public Outcome run(Duration limit, String... arguments) throws IOException, InterruptedException {
        Optional<Outcome> warm = runWarm(limit, Path.of(""), List.of(arguments), false);
        return warm.isPresent() ? warm.get() : run(limit, brief(arguments), Path.of("/dev/null"));
    }

    /**
     * Runs a command in a long-running JVM that all commands share, which saves the time to start Java.
     *
     * @param merged whether standard error is part of the output
     * @return empty if nothing ran, because the command needs a process of its own
     */
    public Optional<Outcome> runWarm(Duration limit, Path directory, List<String> arguments, boolean merged)
            throws IOException, InterruptedException {
        Optional<WarmCommands> warm = launcher.flatMap(file -> WarmCommands.of(file, traced, arguments));
        if (warm.isEmpty()) {
            return Optional.empty();
        }
        String absolute = directory.toAbsolutePath().toString();
        return Optional.of(warm.get().run(limit, new CommandServer.Request(absolute, withVerbose(arguments), merged)));
    }

    /**
     * Runs a command on a terminal of its own, at which somebody types. Its standard error is part of the output.
     *
     * @param typed lines, written all at once: each waits until the command asks for it
     */
    public Outcome runAtTerminal(Duration limit, String typed, String... arguments)
            throws IOException, InterruptedException {
        String line = quoted(brief(arguments));
        Path input = Files.createTempFile("rk-typed", "");
        try {
            Files.writeString(input, typed);
            return run(limit, List.of("script", "-qec", line, "/dev/null"), input);
        } finally {
            Files.delete(input);
        }
    }

    /** A command as one line for a shell. */
    public static String quoted(List<String> command) {
        return command.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private List<String> brief(String... arguments) throws IOException {
        return command(List.of("-Xmx128m"), List.of(arguments));
    }

    private static Outcome run(Duration limit, List<String> command, Path input)
            throws IOException, InterruptedException {
        Path output = Files.createTempFile("rk-out", "");
        Path errors = Files.createTempFile("rk-err", "");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(input.toFile())
                    .redirectOutput(output.toFile())
                    .redirectError(errors.toFile())
                    .start();
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly().waitFor();
                throw new IllegalStateException(
                        String.join(" ", command) + " did not end within " + limit.toSeconds() + " s");
            }
            return new Outcome(
                    process.exitValue(),
                    Files.readString(output, StandardCharsets.UTF_8),
                    Files.readString(errors, StandardCharsets.UTF_8));
        } finally {
            Files.delete(output);
            Files.delete(errors);
        }
    }

    /** Starts a member that must refuse to run, and must end by itself in time. */
    public Outcome refusedStart(Path configuration) throws IOException, InterruptedException {
        return run(REFUSED_WITHIN, "start", "-c", configuration.toString());
    }

    /** Like {@link #run}, for commands that must succeed; returns the output. */
    public String mustRun(Duration limit, String... arguments) throws IOException, InterruptedException {
        Outcome outcome = run(limit, arguments);
        if (outcome.exitCode() != 0) {
            throw new IllegalStateException("raftkms " + String.join(" ", arguments) + " ended with exit code "
                    + outcome.exitCode() + "\n" + outcome.output() + outcome.errors());
        }
        return outcome.output();
    }

    /**
     * Inspects a data directory, or a copy of one, with the program's commands. Where something cannot be read, the file
     * says why.
     *
     * @param name of the member; file names begin with it
     * @param traces where to write
     */
    public void inspect(String name, Path data, Path traces) throws IOException, InterruptedException {
        Map<String, String[]> commands = Map.of(
                ".state.txt", new String[] {"state", "inspect", data.toString()},
                ".entries.txt", new String[] {"log", "inspect", data.toString(), "--limit", "200"});
        for (Map.Entry<String, String[]> command : commands.entrySet()) {
            Path file = traces.resolve(name + command.getKey());
            try {
                Outcome outcome = run(INSPECTION, command.getValue());
                Files.writeString(file, outcome.output() + outcome.errors() + "exit code " + outcome.exitCode() + "\n");
            } catch (IllegalStateException tooSlow) {
                Files.writeString(file, tooSlow.getMessage() + "\n");
            }
        }
    }

    private List<String> launched(Path file, List<String> arguments) {
        List<String> command = new ArrayList<>();
        traced.ifPresent(temporary -> command.addAll(List.of(
                "env",
                "TMPDIR=" + temporary,
                "RAFTKMS_JAVA_OPTS=" + System.getenv().getOrDefault("RAFTKMS_JAVA_OPTS", "") + " -Djava.io.tmpdir="
                        + temporary)));
        if (asUnit && String.join(" ", arguments).matches("(start|relay) -.*")) {
            command.add(home.resolve("chaos-tests/as-unit").toString());
        }
        command.add(file.toString());
        command.addAll(arguments);
        return command;
    }

    /** A JVM for a process that lives for minutes, in which the C2 compiler would take more time than it saves. */
    static List<String> javaCommand() {
        String options = "@" + project().resolve("deploy/build/dist/jvm.options");
        return new ArrayList<>(List.of(JAVA.toString(), options, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    }

    private List<String> command(List<String> heap, List<String> arguments) throws IOException {
        if (launcher.isPresent()) {
            return launched(launcher.get(), withVerbose(arguments));
        }
        List<String> command = javaCommand();
        command.addAll(heap);
        traced.ifPresent(temporary -> command.add("-Djava.io.tmpdir=" + temporary));
        sharedClasses.ifPresent(archive -> command.addAll(mapping(archive)));
        String first = replaced.stream().map(classes -> classes + ":").collect(Collectors.joining());
        command.addAll(List.of("-cp", first + libraries() + "/*:" + jar(), MAIN));
        command.addAll(withVerbose(arguments));
        return command;
    }

    /**
     * Makes the JVM use the archive. The JVM passes over an archive that does not fit, and these options keep it silent
     * about that. The archive stays at the address for which it was made: by default a JVM moves it, and rewrites its
     * 50 MB at each start.
     */
    private static List<String> mapping(Path archive) {
        return List.of(
                "-XX:SharedArchiveFile=" + archive,
                "-Xlog:cds*=off,aot*=off:stderr",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0");
    }

    /** The program's own jars, without replaced classes. */
    public List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.list(libraries())) {
            return Stream.concat(files.filter(file -> file.toString().endsWith(".jar")), Stream.of(jar()))
                    .toList();
        }
    }

    private Path libraries() {
        return home.resolve("signer-node/target/lib");
    }

    private Path jar() throws IOException {
        Path target = home.resolve("signer-node/target");
        try (Stream<Path> files = Files.list(target)) {
            return files.filter(file ->
                            file.getFileName().toString().matches("raftkms-signer-node-[0-9.]+(-SNAPSHOT)?\\.jar"))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException(
                            "no packaged program in " + target + "; build it: mvn -B -DskipTests package"));
        }
    }
}
