package io.raftkms.signer.cli.config;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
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
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationListing;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.ConfigurationReading.Notice;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.operator.config.ConfiguredFiles;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.homes.NoiseIdentities.Admission;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
                ExitHelp.STATE + "the home has no identity yet: run raftkms init"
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

        /** What {@code --json} prints. */
        record Result(
                String file,
                boolean valid,
                List<Finding> problems,
                List<Finding> notices,
                List<Admission> noise,
                List<String> shares) {}

        /** One problem or notice. For one about another file, line and column are 0. */
        record Finding(String code, int line, int column, String text) {
            static Finding of(String code, Spot spot, String text) {
                return new Finding(code, spot.line(), spot.column(), text);
            }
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
            ConfigurationReading reading = ConfigurationFile.readEither(file);
            if (reading instanceof ConfigurationReading.OfRelay relay) {
                return checkRelay(file, relay);
            }
            if (reading instanceof ConfigurationReading.Invalid invalid) {
                return refuse(file, invalid.problems());
            }
            ConfigurationReading.Valid valid = (ConfigurationReading.Valid) reading;
            ConfiguredFiles files = new ConfiguredFiles(valid.configuration(), environment.clock());
            ConfiguredFiles.Findings found = files.check().warningOf(files.storedKeyFaults());
            List<Notice> notices = ConfigurationOption.notices(valid, environment);
            Result checked = new Result(
                    file.toString(),
                    found.faults().isEmpty(),
                    found.faults().stream()
                            .map(one -> new Finding(one.code().code(), 0, 0, one.detail()))
                            .toList(),
                    Stream.concat(
                                    notices.stream().map(one -> Finding.of("", one.spot(), one.text())),
                                    found.warnings().stream().map(one -> new Finding("", 0, 0, one.text())))
                            .toList(),
                    NoiseIdentities.admissions(valid.configuration()),
                    found.shares());
            if (!checked.valid()) {
                if (!result.asJson()) {
                    // They may be the reason why a file is missing.
                    notices.stream().filter(Notice::probableMistake).forEach(notice -> say(text(file, notice)));
                }
                return refuse(found.faults(), checked);
            }
            result.print(checked, out -> {
                out.println(file + " is valid: " + summary(valid.configuration()));
                checked.shares().forEach(out::println);
                checked.noise().forEach(admission -> out.println(admission.text()));
                notices.forEach(notice -> out.println(text(file, notice)));
                found.warnings().forEach(one -> out.println("warning: " + one.text() + ". To do: " + one.toDo()));
            });
            return ExitCode.OK.code();
        }

        private int checkRelay(Path file, ConfigurationReading.OfRelay relay) {
            if (!relay.configuration().mistakes().isEmpty()) {
                return refuse(file, relay.configuration().mistakes());
            }
            RelayFiles found = RelayFiles.check(relay.configuration(), environment.clock());
            Optional<String> admission = found.tls()
                    .map(tls -> "to admit the relay's key for chains defined in the cluster, run once on a member: "
                            + tls.identity().admittingCommand());
            Result checked = new Result(
                    file.toString(),
                    found.faults().isEmpty(),
                    found.faults().stream()
                            .map(one -> new Finding(one.code().code(), 0, 0, one.detail()))
                            .toList(),
                    Stream.concat(
                                    relay.notices().stream().map(one -> Finding.of("", one.spot(), one.text())),
                                    found.warnings().stream().map(one -> new Finding("", 0, 0, one)))
                            .toList(),
                    List.of(),
                    List.of());
            if (!checked.valid()) {
                return refuse(found.faults(), checked);
            }
            result.print(checked, out -> {
                out.println(file + " is valid: a relay; "
                        + Text.counted(found.nodes().size(), "validator node"));
                relay.notices().forEach(notice -> out.println(text(file, notice)));
                found.warnings().forEach(one -> out.println("warning: " + one));
                admission.ifPresent(out::println);
            });
            return ExitCode.OK.code();
        }

        private int refuse(Path file, List<Problem> problems) {
            List<Finding> findings = problems.stream()
                    .map(one -> Finding.of(one.fault().code(), one.spot(), one.text()))
                    .toList();
            return refuse(
                    Problem.failures(file, problems),
                    new Result(file.toString(), false, findings, List.of(), List.of(), List.of()));
        }

        private static String text(Path file, Notice notice) {
            return notice.probableMistake()
                    ? file + ":" + notice.spot() + ": warning: " + notice.text()
                    : ConfigurationOption.text(file, notice);
        }

        /** People get the failures like those of any command, and scripts the whole result. */
        private int refuse(List<Failure> failures, Result checked) {
            if (!result.asJson()) {
                throw new CommandException(failures);
            }
            result.print(checked, out -> {});
            return failures.get(0).code().exitCode().code();
        }

        private static String summary(Configuration configuration) {
            String cluster = configuration
                    .cluster()
                    .map(settings -> (configuration.isWitness() ? "witness " : "member ")
                            + settings.self().id().name() + " of cluster " + settings.id() + ", "
                            + Text.counted(settings.members().size(), "member"))
                    .orElse("a cluster of one");
            return cluster + "; " + Text.counted(configuration.chains().size(), "chain") + ", "
                    + Text.counted(configuration.validators().size(), "validator node") + ", "
                    + Text.counted(configuration.keys().size(), "key");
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
