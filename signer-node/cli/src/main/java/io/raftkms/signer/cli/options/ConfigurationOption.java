package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.YubiHsmSettings.YubiHsmAccess;
import io.raftkms.signer.operator.config.ConfigurationCheck;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.host.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * {@code -c FILE}, for commands that work on a member: finds and reads its configuration. Any error in the file ends the
 * command, with one failure for each problem.
 */
public final class ConfigurationOption {
    private final Environment environment;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            preprocessor = SameFileAgain.class,
            description = "Use this member configuration file. By default, raftkms uses the file named in"
                    + " RAFTKMS_CONFIG_FILE or TMKMS_CONFIG_FILE. If neither variable is set, raftkms looks"
                    + " for raftkms.toml or tmkms.toml. It searches the current directory first, and then"
                    + " /var/lib/raftkms.")
    private Path given;

    ConfigurationOption(Environment environment) {
        this.environment = environment;
    }

    /** A printed command names its configuration, and so do many aliases. Another file is still an error. */
    record SameFileAgain(Environment environment) implements IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's interface
        public boolean preprocess(
                Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            Path earlier = option.getValue();
            try {
                if (earlier == null
                        || arguments.isEmpty()
                        || !Files.isSameFile(environment.path(earlier), environment.path(Path.of(arguments.peek())))) {
                    return false;
                }
            } catch (IOException | InvalidPathException _) {
                return false;
            }
            arguments.pop();
            return true;
        }
    }

    /**
     * The configuration of a command that names the file otherwise.
     *
     * @param file null for the default
     */
    public static Configuration read(Environment environment, Path file) {
        ConfigurationOption option = new ConfigurationOption(environment);
        option.given = file;
        return option.configuration();
    }

    public Configuration configuration() {
        return load().configuration();
    }

    /** The configuration, with notices about it. */
    public ConfigurationReading.Valid load() {
        Path file = file();
        return ConfigurationCheck.valid(file, ConfigurationFile.read(file));
    }

    /** The value of {@code -c}, for commands that also take the file of a relay. */
    public Optional<Path> given() {
        return Optional.ofNullable(given).map(environment::path);
    }

    /** The keys that the configuration has in one kind of place. */
    public <T extends KeySettings> List<T> keys(Class<T> kind) {
        return configuration().keys().stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** The YubiHSMs of the file. A validator node may still lack its key, since commands make it. */
    public List<YubiHsmAccess> yubiHsms() {
        Path file = file();
        ConfigurationReading reading = ConfigurationFile.read(file);
        boolean lacksOnlyKeys = reading instanceof ConfigurationReading.Invalid invalid
                && invalid.problems().stream().allMatch(problem -> problem.fault() == MessageCode.CONFIGURATION_NO_KEY);
        return lacksOnlyKeys
                ? reading.yubiHsms()
                : ConfigurationCheck.valid(file, reading).yubiHsms();
    }

    /** The given file, or the member's default file. */
    public Path file() {
        try {
            return Optional.ofNullable(given)
                    .or(() -> ConfigurationLocation.find(environment.variables(), environment.directory()))
                    .or(() -> environment.packagedHome().flatMap(ConfigurationOption::packaged))
                    .map(environment::path)
                    .orElseThrow(this::noMember);
        } catch (InvalidPathException e) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_MISSING,
                    String.join(" or ", ConfigurationLocation.VARIABLES) + " does not contain a valid path: "
                            + e.getMessage(),
                    e);
        }
    }

    private CommandException noMember() {
        String detail = "found no " + String.join(" or ", ConfigurationLocation.NAMES) + " in "
                + environment.directory()
                + environment.packagedHome().map(home -> " or in " + home).orElse("")
                + ", and neither " + String.join(" nor ", ConfigurationLocation.VARIABLES) + " is set";
        Optional<Path> relay = RelayFiles.fileMeantBy(Optional.empty(), environment);
        if (relay.isPresent()) {
            return new CommandException(
                    MessageCode.CONFIGURATION_MISSING,
                    "this host has a relay in " + relay.get().getParent() + ", but no member: " + detail,
                    Advice.of(
                            "Run this command on a member's host. To see the relay and its chains, run: ",
                            Remedy.local("status")));
        }
        return environment
                .packagedRelayHome()
                .filter(home -> Files.isDirectory(home) && !Files.isExecutable(home))
                .map(home -> new CommandException(
                        MessageCode.CONFIGURATION_MISSING,
                        detail + ". This user has no permission to look for a relay in " + home,
                        "On a relay's host, run the command with sudo. Otherwise, run it on a member's host, or name the"
                                + " configuration file with -c."))
                .orElseGet(() -> new CommandException(MessageCode.CONFIGURATION_MISSING, detail));
    }

    /** Only the member's user may look into the packaged home, so other users cannot tell whether it has a file. */
    private static Optional<Path> packaged(Path home) {
        Optional<Path> file = ConfigurationLocation.inHome(home);
        if (Files.isDirectory(home) && !file.map(Files::isReadable).orElseGet(() -> Files.isExecutable(home))) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_UNREADABLE,
                    "this user has no permission to read the member's configuration in " + home,
                    "Run the command with sudo, or specify a different file with -c.");
        }
        return file;
    }
}
