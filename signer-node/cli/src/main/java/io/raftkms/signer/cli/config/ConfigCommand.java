package io.raftkms.signer.cli.config;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.config.ConfigCommand.ConfigCheckCommand;
import io.raftkms.signer.cli.config.ConfigCommand.ConfigShowCommand;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationListing;
import io.raftkms.signer.operator.config.ConfigurationCheck;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code raftkms config …}. */
@Command(
        name = "config",
        description = "Check and show configuration files.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ConfigCheckCommand.class, ConfigShowCommand.class})
public final class ConfigCommand extends CommandGroup {
    /** {@code raftkms config check FILE}. */
    @Command(
            name = "check",
            description = {
                "Check a raftkms.toml, tmkms.toml or relay.toml.",
                "The command shows all errors, each with its line, column and a suggestion. It also reports key"
                        + " files and TLS files that are missing, unreadable, damaged, or accessible to other users."
                        + " For a relay.toml, it prints the `cluster relay admit` command that allows the relay to"
                        + " connect.",
                "The command warns about placeholders such as VALIDATOR_IP. It also warns if a path begins with ~,"
                        + " because raftkms does not expand that character to a home directory.",
                "If a validator node has a noise:// address, the output shows the peer id that identifies this"
                        + " member to the node. The output also shows the line to add to the node's config.toml."
            },
            exitCodeList = {
                ExitHelp.OK + "the file can be used",
                ExitHelp.WRONG_USAGE,
                ExitHelp.CONFIGURATION + "the file has errors",
                ExitHelp.FILE + "the file, or a configured key file, is missing or unreadable",
                ExitHelp.KEY + "a configured key file cannot be used",
                ExitHelp.TLS + "a configured TLS file cannot be used",
                ExitHelp.STATE + "the member's data is missing"
            })
    static final class ConfigCheckCommand extends BaseCommand {
        @Parameters(paramLabel = "FILE", arity = "0..1", description = "The configuration file, as with -c.")
        private Path given;

        @Mixin
        private ConfigurationOption config;

        @Mixin
        private ResultOption result;

        ConfigCheckCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            Optional<Path> operand = Optional.ofNullable(environment.path(given));
            require(
                    operand.isEmpty() || config.given().isEmpty() || operand.equals(config.given()),
                    "the argument and -c name different files: give only one of them");
            Path file = operand.or(config::given)
                    .or(() -> RelayFiles.fileMeantBy(config.given(), environment))
                    .orElseGet(config::file);
            ConfigurationCheck check = ConfigurationCheck.of(file, environment);
            // People get the failures like those of any command, and scripts the whole result.
            if (!check.report().valid() && !result.asJson()) {
                check.lines().forEach(this::say);
                throw new CommandException(check.failures());
            }
            result.print(check.report(), out -> check.lines().forEach(out::println));
            return check.report().valid()
                    ? ExitCode.OK.code()
                    : check.failures().getFirst().code().exitCode().code();
        }
    }

    /** {@code raftkms config show}. */
    @Command(
            name = "show",
            description = {
                "Show the effective configuration as TOML. A comment after each setting shows its"
                        + " line number in the file, or says `default`.",
                "You can use the output as a configuration file in this member's home. It contains the paths of"
                        + " keys, but no secrets."
            },
            exitCodeList = {
                ExitHelp.OK + "shown",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the file is missing or unreadable"
            })
    static final class ConfigShowCommand extends BaseCommand {
        @Mixin
        private ConfigurationOption config;

        ConfigShowCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            Configuration configuration = config.configuration();
            try {
                out().print(ConfigurationListing.text(configuration));
                out().flush();
                return ExitCode.OK.code();
            } catch (IOException e) {
                throw new CommandException(
                        MessageCode.CONFIGURATION_UNREADABLE,
                        configuration.file() + " cannot be read again: " + Text.reason(e),
                        e);
            }
        }
    }
}
