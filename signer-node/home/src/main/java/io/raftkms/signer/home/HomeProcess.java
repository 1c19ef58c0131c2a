package io.raftkms.signer.home;

import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.RelayConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the process of a member or relay by its command line, which exists from the first moment of the launcher. The lock
 * of the home comes seconds later, and to test it could make that very start fail.
 *
 * @param command the command that runs the process
 */
@NullMarked
public record HomeProcess(String command, Path configuration) {

    private static final String START = "start";
    private static final String RELAY = "relay";
    private static final Path PACKAGED_HOME = Path.of(ConfigurationLocation.PACKAGED_HOME);

    public static HomeProcess ofMember(Path configuration) {
        return new HomeProcess(START, configuration);
    }

    public static HomeProcess ofRelay(Path configuration) {
        return new HomeProcess(RELAY, configuration);
    }

    /** "member" or "relay". */
    public String role() {
        return command.equals(RELAY) ? RELAY : "member";
    }

    /** Empty if there is none, or if this user cannot see it. */
    public Optional<ProcessHandle> find() {
        return all().findFirst();
    }

    /** As {@link #find}, for a process that began at most this long before the calling process. */
    public Optional<ProcessHandle> findYoungerThan(Duration age) {
        Instant earliest = startOf(ProcessHandle.current()).minus(age);
        return all().filter(process -> startOf(process).isAfter(earliest)).findFirst();
    }

    private static Instant startOf(ProcessHandle process) {
        return process.info().startInstant().orElse(Instant.EPOCH);
    }

    private Stream<ProcessHandle> all() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.pid() != ProcessHandle.current().pid() && matches(process));
    }

    /** False as soon as the process has exited, even before its parent has noticed. */
    public boolean matches(ProcessHandle process) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        List<String> words = words(proc.resolve("cmdline"));
        int at = words.indexOf(command);
        if (at < 0 || !endsWithProgram(words.subList(0, at))) {
            return false;
        }
        List<String> arguments = words.subList(at + 1, words.size());
        if (!arguments.isEmpty() && !arguments.get(0).startsWith("-")) {
            // A subcommand, such as `relay init`.
            return false;
        }
        try {
            Path named = Path.of(given(arguments).orElse("")).normalize();
            if (!named.isAbsolute() && !Files.isDirectory(proc.resolve("cwd"))) {
                // A process that has disabled core dumps hides its directory and environment, also from its own user.
                return named.toString().isEmpty()
                        || configuration.endsWith(named)
                        || configuration.endsWith(named.resolve(RelayConfiguration.FILE_NAME));
            }
            Optional<Path> file = fileOf(proc, given(arguments));
            return file.isPresent() && Files.isSameFile(file.get(), configuration);
        } catch (IOException | InvalidPathException noSuchFile) {
            return false;
        }
    }

    /** The launcher, the native program or the main class, followed by nothing but options. */
    private static boolean endsWithProgram(List<String> words) {
        return words.stream()
                .filter(word -> !word.startsWith("-"))
                .reduce((earlier, later) -> later)
                .filter(word -> word.contains("raftkms"))
                .isPresent();
    }

    private static Optional<String> given(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            String value = arguments.get(i).replaceFirst("^(--config|-c)=?", "");
            if (!value.equals(arguments.get(i))) {
                return value.isEmpty() ? arguments.stream().skip(i + 1L).findFirst() : Optional.of(value);
            }
        }
        return Optional.empty();
    }

    private Optional<Path> fileOf(Path proc, Optional<String> given) {
        Path directory = proc.resolve("cwd");
        if (command.equals(RELAY)) {
            Path named = given.map(directory::resolve).orElse(directory);
            return Optional.of(Files.isDirectory(named) ? named.resolve(RelayConfiguration.FILE_NAME) : named);
        }
        return given.map(directory::resolve)
                .or(() -> ConfigurationLocation.find(locationVariables(proc), directory))
                .or(() -> ConfigurationLocation.inHome(PACKAGED_HOME));
    }

    private static Map<String, String> locationVariables(Path proc) {
        return words(proc.resolve("environ")).stream()
                .map(entry -> entry.split("=", 2))
                .filter(pair -> pair.length == 2 && ConfigurationLocation.VARIABLES.contains(pair[0]))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, second) -> first));
    }

    private static List<String> words(Path file) {
        try {
            return List.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\0", 0));
        } catch (IOException unreadable) {
            return List.of();
        }
    }
}
