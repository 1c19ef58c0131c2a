package io.raftkms.signer.home;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.ShellWord;
import io.raftkms.consensus.storage.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The command that starts the member of a configuration on this host, for hints. If a unit of systemd runs the member,
 * that is what to start: a member that was started by hand beside it has another user, no limits, and ends with the
 * terminal.
 */
public final class StartLine {
    /** Exists if systemd runs this host. */
    private static final Path SYSTEMD = Path.of("/run/systemd/system");

    /** Where units are, their changes ({@code *.service.d}) included; the first place counts. */
    private static final List<Path> UNITS =
            List.of(Path.of("/etc/systemd/system"), SYSTEMD, Path.of("/usr/lib/systemd/system"));

    private static final String SERVICE = ".service";

    private final List<Path> units;

    /** @param units directories that are searched for units */
    StartLine(List<Path> units) {
        this.units = units;
    }

    /** @param configuration absolute path of the member's configuration file */
    public static String of(Path configuration) {
        return ofThisHost().forMember(configuration);
    }

    /** As {@link #of}, for a relay.toml. */
    public static String ofRelay(Path configuration) {
        return ofThisHost().line(Remedy.local("relay").at(configuration), configuration);
    }

    /** The unit that runs the member or relay of this configuration; empty if there is none, or systemd does not run this host. */
    public static Optional<String> unitOf(Path configuration) {
        return ofThisHost().unit(configuration);
    }

    /** The advice for a member that does not answer on its socket. A member opens the socket only late in its start. */
    public static String ifSilent(Path configuration, Path data) {
        return new DataDirectory(data)
                .process()
                .writer()
                .map(process -> "the member is starting or stopping (process " + process.pid()
                        + "), so try again in a few seconds. If this lasts, read its log")
                .orElseGet(() -> "start the member: " + of(configuration));
    }

    private static StartLine ofThisHost() {
        return new StartLine(Files.isDirectory(SYSTEMD) ? UNITS : List.of());
    }

    private Optional<String> unit(Path configuration) {
        return units.stream()
                .flatMap(directory -> unit(directory, configuration).stream())
                .findFirst();
    }

    String forMember(Path configuration) {
        return line(Remedy.run("start").at(configuration), configuration);
    }

    private String line(Remedy command, Path configuration) {
        return unit(configuration)
                .map(unit -> "systemctl start " + unit)
                .orElseGet(() -> asItsOwner(configuration) + command);
    }

    /** The name of the unit that runs {@code raftkms start} or {@code raftkms relay} with this file. */
    private static Optional<String> unit(Path directory, Path configuration) {
        Pattern start = Pattern.compile(
                "(?m)^ExecStart=.* (?:start|relay) .*" + Pattern.quote(configuration.toString()) + "(?=[\\s\"']|$)");
        try (Stream<Path> files = Files.walk(directory, 2)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().endsWith(SERVICE)
                            || file.getParent().toString().endsWith(SERVICE + ".d"))
                    .filter(file -> start.matcher(text(file)).find())
                    .map(file -> file.toString().endsWith(SERVICE) ? file : file.getParent())
                    .map(unit -> unit.getFileName().toString().replaceFirst("\\.service(\\.d)?$", ""))
                    .findFirst();
        } catch (IOException | UncheckedIOException _) {
            return Optional.empty();
        }
    }

    private static String text(Path unit) {
        try {
            return Files.readString(unit);
        } catch (IOException _) {
            return "";
        }
    }

    /** Another user than the owner of the home would leave files that the owner cannot read. */
    private static String asItsOwner(Path configuration) {
        try {
            String owner = Files.getOwner(configuration.getParent()).getName();
            boolean other = !owner.equals("root") && !owner.equals(System.getProperty("user.name"));
            return other ? "sudo -u " + ShellWord.of(owner) + " " : "";
        } catch (IOException | UnsupportedOperationException _) {
            return "";
        }
    }
}
