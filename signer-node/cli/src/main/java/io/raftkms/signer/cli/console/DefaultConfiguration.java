package io.raftkms.signer.cli.console;

import io.raftkms.consensus.message.ShellWord;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.host.Environment;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Leaves {@code -c} out of an advised command if it names the file of the packaged member, which a command finds by
 * itself on every host. Only the caller's process can decide this: in a directory with a tmkms.toml, for example, the
 * shorter command would use that file. So logs, the web UI and JSON keep the option.
 */
@NullMarked
final class DefaultConfiguration {
    private DefaultConfiguration() {}

    /** The change of a printed line; empty if the caller's commands would find another file. */
    static Optional<UnaryOperator<String>> omission(Environment environment) {
        return environment
                .packagedHome()
                .map(home -> home.resolve(HomeLayout.CONFIGURATION))
                .filter(file -> isDefault(file, environment))
                .map(DefaultConfiguration::without);
    }

    private static boolean isDefault(Path file, Environment environment) {
        try {
            return !Files.exists(environment.directory().resolve(RelayConfiguration.FILE_NAME))
                    && ConfigurationLocation.find(environment.variables(), environment.directory())
                            .orElse(file)
                            .equals(file);
        } catch (InvalidPathException _) {
            return false;
        }
    }

    private static UnaryOperator<String> without(Path file) {
        String option = " -c " + ShellWord.of(file.toString());
        // The option comes after the command's words and operands. A sentence may end behind it.
        Pattern advised =
                Pattern.compile("(\\braftkms [a-z][^`\\n]{0,400}?)" + Pattern.quote(option) + "(?![\\w/~-]|\\.\\w)");
        return line -> line.contains(option) ? advised.matcher(line).replaceAll("$1") : line;
    }
}
