package io.raftkms.signer.command.cli;

import io.raftkms.signer.command.cli.Terminal.Screen;
import io.raftkms.signer.common.config.Configuration;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.CommandException.Failure;
import io.raftkms.signer.common.message.ExitCode;
import io.raftkms.signer.member.admin.AdminRoute;
import io.raftkms.signer.member.admin.ChainStatus;
import io.raftkms.signer.member.admin.ClusterReport;
import io.raftkms.signer.member.admin.ConfigurationPaths;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The cluster as one running member sees it: {@code cluster status} prints it once, {@code top} every second. */
final class ClusterStatus {
    private ClusterStatus() {}

    /** {@code raftkms cluster status}. */
    @Command(
            name = "status",
            description = {
                "Show the cluster as one running member sees it; any member will do.",
                "The first line is READY if the cluster is healthy and any chain can sign, else NOT READY with the cause and"
                        + " the next command. The second line says how many chains sign, and the third whether the cluster is"
                        + " healthy. Each chain has a line with its state and, if it does not sign, the cause and what to do."
            },
            exitCodeList = {
                ExitHelp.OK + "shown, whether ready or not; with --health: healthy; with --chain-id: the chain signs",
                ExitHelp.USAGE + "wrong options or arguments, or an unknown chain",
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING,
                ExitHelp.FOUND + "with --health: not healthy; with --chain-id: the chain does not sign"
            })
    static final class ClusterStatusCommand extends BaseCommand {
        @Spec
        private CommandSpec command;

        @Mixin
        private ConfigurationOption config;

        @Mixin
        private ResultOption result;

        @Option(
                names = "--health",
                description = "Show only whether the cluster is healthy, and exit with 25 if it is not.")
        private boolean health;

        @Option(
                names = "--chain-id",
                paramLabel = "ID",
                description = "Show only this chain, and exit with 25 if it does not sign.")
        private String chainId;

        ClusterStatusCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            if (health && chainId != null) {
                throw new ParameterException(command.commandLine(), "give either --health or --chain-id");
            }
            Configuration configuration = config.configuration();
            ClusterReport report;
            try (MemberConnection connection = new MemberConnection(configuration, err())) {
                report = connection.status();
            }
            if (health) {
                print(report.health(), List.of(StatusText.health(report)), configuration);
                return (report.health().healthy() ? ExitCode.OK : ExitCode.FOUND).code();
            }
            if (chainId != null) {
                ChainStatus chain = report.chain(chainId).orElseThrow(() -> unknownChain(report));
                print(chain, StatusText.of(report, chain), configuration);
                return (chain.signs() ? ExitCode.OK : ExitCode.FOUND).code();
            }
            print(report, StatusText.of(report), configuration);
            return ExitCode.OK.code();
        }

        private ParameterException unknownChain(ClusterReport report) {
            List<String> known =
                    report.chains().stream().map(ChainStatus::chainId).toList();
            return new ParameterException(
                    command.commandLine(), "the cluster has no chain " + chainId + Text.meant(chainId, known));
        }

        /** A member of an older release does not put its configuration file into its advice. */
        private void print(Object json, List<String> lines, Configuration configuration) {
            String file = configuration.file().toString();
            result.print(json, out -> lines.forEach(line -> out.println(ConfigurationPaths.fill(line, file))));
        }
    }

    /** {@code raftkms top}. */
    @Command(
            name = "top",
            description = {
                "Watch the cluster as one running member sees it, refreshed each second, until Ctrl-C.",
                "It begins with SIGNING or NOT SIGNING. The chains follow, those that do not sign first. If the output is no"
                        + " terminal, it prints one page and exits."
            },
            exitCodeList = {
                ExitHelp.OK + "one page was printed",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING,
                "130:ended by Ctrl-C"
            })
    static final class TopCommand extends BaseCommand {
        @Mixin
        private ConfigurationOption config;

        TopCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws InterruptedException {
            try (MemberConnection connection = new MemberConnection(config.configuration(), err())) {
                List<String> page = page(connection);
                if (Screen.isPossible(environment.variables())) {
                    watch(connection, page);
                } else {
                    page.forEach(out()::println);
                    out().flush();
                }
            }
            return ExitCode.OK.code();
        }

        /** Goes on while the terminal takes output; a member that ends may be started again. */
        private void watch(MemberConnection connection, List<String> first) throws InterruptedException {
            try (Screen screen = new Screen(out())) {
                List<String> page = first;
                while (!out().checkError()) {
                    screen.draw(page);
                    TimeUnit.SECONDS.sleep(1);
                    try {
                        page = page(connection);
                    } catch (CommandException failed) {
                        Failure failure = failed.failures().get(0);
                        page = List.of(
                                "UNKNOWN: this member does not answer: "
                                        + failure.toDo().orElse(failure.code().toDo()),
                                failure.code() + " " + failure.detail());
                    }
                }
            }
        }

        private static List<String> page(MemberConnection connection) {
            return TopPage.of(connection.status(), connection.get(AdminRoute.ANSWERS));
        }
    }
}
