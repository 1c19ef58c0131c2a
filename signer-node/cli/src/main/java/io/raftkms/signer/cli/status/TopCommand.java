package io.raftkms.signer.cli.status;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.TerminalScreen;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkms top}. */
@Command(
        name = "top",
        description = {
            "Show the live status of the cluster. Run this command on a running member. The screen is refreshed"
                    + " every second until you press Ctrl-C.",
            "The page begins like `status`, with OK, DEGRADED or DOWN. Tables of chains, their last blocks, members"
                    + " and links follow. If the output is not a terminal, the command prints one page and exits."
        },
        exitCodeList = {
            ExitHelp.OK + "one page was printed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING,
            "130:interrupted by Ctrl-C"
        })
public final class TopCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    TopCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        try (MemberConnection connection = new MemberConnection(config.configuration(), environment.poller(), err())) {
            List<String> page = page(connection);
            if (TerminalScreen.isPossible(environment.variables())) {
                watch(connection, page);
            } else {
                page.forEach(out()::println);
                out().flush();
            }
        }
        return ExitCode.OK.code();
    }

    /** Goes on while the terminal takes output; a member that ends may be started again. */
    private void watch(MemberConnection connection, List<String> first) {
        try (TerminalScreen screen = new TerminalScreen(out())) {
            List<String> page = first;
            while (!out().checkError()) {
                screen.draw(page);
                environment.poller().pause(Duration.ofSeconds(1));
                try {
                    page = page(connection);
                } catch (CommandException failed) {
                    Failure failure = failed.failures().getFirst();
                    page = List.of(
                            "UNKNOWN: this member does not answer: " + failure.adviceOrGeneral(),
                            failure.code() + " " + failure.detail());
                }
            }
        }
    }

    private static List<String> page(MemberConnection connection) {
        String file = connection.configuration().file().toString();
        return TopPage.of(
                        connection.status(),
                        connection.get(AdminRoute.ANSWERS),
                        connection.get(AdminRoute.LIVE).blocks())
                .stream()
                .map(line -> ConfigurationPaths.fill(line, file))
                .toList();
    }
}
