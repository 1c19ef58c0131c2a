package io.raftkms.signer.cli.console;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;

/**
 * What commands get from outside of the program.
 *
 * @param variables environment variables
 * @param directory the current directory, absolute
 * @param packagedHome where the package and the systemd unit keep a member, whether this host has one or not; empty if
 *     commands must not look there
 */
public record Environment(
        Clock clock, SecureRandom random, Map<String, String> variables, Path directory, Optional<Path> packagedHome) {
    /** For commands that run inside another command or a test: they never find the packaged member. */
    public Environment(Clock clock, SecureRandom random, Map<String, String> variables, Path directory) {
        this(clock, random, variables, directory, Optional.empty());
    }

    /** The home of the member that the packaged service runs. */
    public static final String PACKAGED_HOME = "/var/lib/raftkms";

    public Environment {
        variables = Map.copyOf(variables);
    }

    /** A path from the command line, of which a relative one begins in the current directory; null if none was given. */
    public Path path(Path given) {
        return given == null ? null : directory.resolve(given).normalize();
    }

    public static Environment ofProcess() {
        return new Environment(
                Clock.systemUTC(),
                new SecureRandom(),
                System.getenv(),
                Path.of("").toAbsolutePath(),
                Optional.of(Path.of(PACKAGED_HOME)));
    }
}
