package io.raftkms.signer.home;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The Java runtime of this program, and the command line to start it again. */
@NullMarked
public final class OwnProgram {
    /**
     * Index of starttime, in clock ticks since boot, among the fields of {@code /proc/PID/stat} after the command's
     * name; see proc(5).
     */
    private static final int START_TIME = 19;

    /** Set by the launcher, since only the launcher knows the options for a member's Java. */
    private static final String FLAGS = "raftkms.member.flags";

    /**
     * Also set by the launcher: the option that names the class archive, or nothing. It is separate because a path may
     * contain spaces.
     */
    private static final String ARCHIVE = "raftkms.member.archive";

    private OwnProgram() {}

    public static String runtime() {
        return "Java " + Runtime.version();
    }

    /** The version of the Java that is installed in this directory now; empty if its file {@code release} names none. */
    public static Optional<String> javaVersionIn(Path home) {
        Properties release = new Properties();
        try (InputStream in = Files.newInputStream(home.resolve("release"))) {
            release.load(in);
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
        // Only the runtime version names a distribution's own revision, and older releases of Java lack it.
        return Optional.ofNullable(release.getProperty("JAVA_RUNTIME_VERSION", release.getProperty("JAVA_VERSION")))
                .map(version -> version.replace("\"", ""));
    }

    /**
     * The command line of {@code raftkms start}, with the class path and the Java runtime of this
     * process.
     */
    public static List<String> start(Path configuration) {
        return start(configuration, List.of());
    }

    /**
     * Likewise.
     *
     * @param properties system properties, as {@code -Dname=value}
     */
    public static List<String> start(Path configuration, List<String> properties) {
        return command(properties, "start", "-c", configuration.toString());
    }

    /** Likewise, for {@code raftkms relay}. */
    public static List<String> relay(Path configuration) {
        return command(List.of(), "relay", "-c", configuration.toString());
    }

    /** The command line that starts this release, without a command. A launcher chooses the installed Java. */
    public static List<String> launcher() {
        String launcher = System.getProperty("raftkms.launcher");
        return launcher == null ? program(List.of()) : List.of(launcher);
    }

    /** The command line of any command, with a member's flags and these further options of Java. */
    public static List<String> command(List<String> options, String... arguments) {
        List<String> command = program(options);
        command.addAll(List.of(arguments));
        return command;
    }

    private static List<String> program(List<String> properties) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags());
        command.addAll(properties);
        String archive = System.getProperty(ARCHIVE, "");
        if (!archive.isEmpty()) {
            command.add(archive);
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.raftkms.signer.Main"));
        return command;
    }

    /**
     * Without the launcher, a member runs with the default options of its runtime, and with a heap so small that three
     * members fit on one machine.
     */
    private static List<String> flags() {
        String flags = System.getProperty(FLAGS, "-Xmx256m");
        return List.of(flags.strip().split(" +"));
    }

    /**
     * When a process of this host started, as counted by the kernel. Together with the process id it identifies one
     * process, even if a process in a container has the same id. It is not a time of day, which changes when the clock
     * is set.
     *
     * @return empty if there is no such process
     */
    public static Optional<String> startOf(long pid) {
        try {
            return Optional.of("ticks " + stat(Long.toString(pid))[START_TIME]);
        } catch (IOException _) {
            return ProcessHandle.of(pid)
                    .flatMap(process -> process.info().startInstant())
                    .map(start -> "second " + start.getEpochSecond());
        }
    }

    /**
     * A process, as the kernel lists it.
     *
     * @param parent 0 if the parent is outside the PID namespace
     * @param group the id of its process group
     */
    public record ListedProcess(
            long id, long parent, long group, boolean hasTerminal, String name, List<String> arguments) {}

    /** This process, then its ancestors as far as they can be read; empty if /proc shows another PID namespace. */
    public static List<ListedProcess> lineage() {
        return Stream.iterate(
                        listed("self")
                                .filter(self ->
                                        self.id() == ProcessHandle.current().pid()),
                        Optional::isPresent,
                        child -> listed(Long.toString(child.orElseThrow().parent())))
                .flatMap(Optional::stream)
                .toList();
    }

    /** The arguments of a process of this host; none if they cannot be read. */
    public static List<String> argumentsOf(long pid) {
        return listed(Long.toString(pid)).map(ListedProcess::arguments).orElse(List.of());
    }

    private static Optional<ListedProcess> listed(String process) {
        try {
            String[] stat = stat(process);
            return Optional.of(new ListedProcess(
                    Long.parseLong(proc(process, "stat").split(" ", 2)[0]),
                    Long.parseLong(stat[1]),
                    Long.parseLong(stat[2]),
                    !stat[4].equals("0"),
                    proc(process, "comm").strip(),
                    Stream.of(proc(process, "cmdline").split("\0")).skip(1).toList()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The path of this process in systemd's hierarchy of control groups, of version 1 or 2; empty if there is none. */
    public static String controlGroup() throws IOException {
        return proc("self", "cgroup")
                .lines()
                .filter(line -> line.contains(":name=systemd:") || line.startsWith("0::"))
                .map(line -> line.split(":", 3)[2])
                .findFirst()
                .orElse("");
    }

    private static String proc(String process, String file) throws IOException {
        return Files.readString(Path.of("/proc", process, file), StandardCharsets.ISO_8859_1);
    }

    private static String[] stat(String process) throws IOException {
        String stat = proc(process, "stat");
        // The name stands in parentheses, and may contain parentheses itself.
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    }
}
