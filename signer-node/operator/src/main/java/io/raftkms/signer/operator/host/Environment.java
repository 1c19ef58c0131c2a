package io.raftkms.signer.operator.host;

import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.config.ConfigurationLocation;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What commands get from outside of the program.
 *
 * @param variables environment variables
 * @param directory the current directory, absolute
 * @param packagedHome where the package and the systemd unit keep a member, whether this host has one or not; empty if
 *     commands must not look there
 * @param access gives an absolute path the caller's rights, if the command runs as another user under sudo
 */
public record Environment(
        Clock clock,
        Poller poller,
        SecureRandom random,
        Map<String, String> variables,
        Path directory,
        Optional<Path> packagedHome,
        UnaryOperator<Path> access) {
    /** The home of the member that the packaged service runs. */
    public static final String PACKAGED_HOME = ConfigurationLocation.PACKAGED_HOME;

    public Environment {
        variables = Map.copyOf(variables);
    }

    /**
     * A path from the command line, of which a relative one begins in the current directory; null if none was given. Use
     * the result only with {@code java.nio}: as a string or a {@code File}, it loses the caller's rights.
     */
    public Path path(Path given) {
        if (given == null) {
            return null;
        }
        boolean hasAccess = !given.getFileSystem().equals(directory.getFileSystem());
        return hasAccess
                ? given.toAbsolutePath().normalize()
                : access.apply(directory.resolve(given).normalize());
    }

    /** Where the package and the systemd unit keep a relay, whether this host has one or not. */
    public Optional<Path> packagedRelayHome() {
        return packagedHome.map(home -> home.resolveSibling(home.getFileName() + "-relay"));
    }

    public Environment withAccess(UnaryOperator<Path> other) {
        return new Environment(clock, poller, random, variables, directory, packagedHome, other);
    }

    public static Environment ofProcess() {
        return new Environment(
                Clock.systemUTC(),
                Poller.SYSTEM,
                new SecureRandom(),
                System.getenv(),
                Path.of("").toAbsolutePath(),
                Optional.of(Path.of(PACKAGED_HOME)),
                UnaryOperator.identity());
    }
}
