package io.raftkms.signer.cli.config;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkms reload}. */
@Command(
        name = "reload",
        description = {
            "Reload a running member's configuration, keys and TLS files, as SIGHUP does.",
            "The member checks all files first. If a file has an error, nothing changes. A link to a validator node"
                    + " stays connected unless the link's settings have changed.",
            "To reload a running relay, pass its relay.toml with -c. The relay reloads its [[validator]] tables,"
                    + " identity keys and certificates. A new TLS key needs a restart."
        },
        exitCodeList = {
            ExitHelp.OK + "the configuration was reloaded. The output lists any settings that need a restart",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the configuration has errors: nothing has changed",
            ExitHelp.FILE + "the configuration is missing or unreadable: nothing has changed",
            ExitHelp.KEY + "a key cannot be used: nothing has changed",
            ExitHelp.TLS + "a TLS file cannot be used: nothing has changed",
            ExitHelp.WRONG_PLACE + "the member is not running, or is starting or stopping"
        })
public final class ReloadCommand extends BaseCommand {
    /** Links that end take their time. */
    private static final Duration RELAY_LIMIT = Duration.ofSeconds(30);

    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    ReloadCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        ReloadReport report = RelayFiles.meantBy(config.given(), environment)
                .map(ReloadCommand::ofRelay)
                .orElseGet(this::ofMember);
        result.print(report, out -> print(report, out));
        return ExitCode.OK.code();
    }

    private ReloadReport ofMember() {
        try (MemberConnection connection = new MemberConnection(config.configuration(), environment.poller(), err())) {
            return connection.reload();
        }
    }

    private static ReloadReport ofRelay(RelayConfiguration relay) {
        try (AdminClient client = new AdminClient(relay.socket())) {
            return client.call(AdminRoute.RELOAD, new AdminRequest(), RELAY_LIMIT);
        } catch (CommandException failed) {
            if (failed.failures().get(0).code() != MessageCode.MEMBER_NOT_RUNNING) {
                throw failed;
            }
            throw new CommandException(
                    MessageCode.MEMBER_NOT_RUNNING,
                    "no relay answers on " + relay.socket(),
                    Advice.of(
                            "If the relay is running, run this command as the relay's user, or restart the relay. If the"
                                    + " relay is stopped, start it: ",
                            Remedy.local("relay").at(relay.file())));
        }
    }

    private static void print(ReloadReport report, PrintWriter out) {
        if (report.changed().isEmpty()) {
            out.println("nothing has changed");
        }
        report.changed().forEach(change -> out.println("applied: " + change));
        report.needsRestart().forEach(setting -> out.println("needs a restart: " + setting));
    }
}
