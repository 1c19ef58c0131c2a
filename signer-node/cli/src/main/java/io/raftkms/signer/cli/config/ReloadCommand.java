package io.raftkms.signer.cli.config;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.operator.certificate.TlsHome;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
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
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    ReloadCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        ReloadReport report = TlsHome.of(config.given(), config::configuration, environment, err())
                .askToReload();
        result.print(report, out -> print(report, out));
        return ExitCode.OK.code();
    }

    private static void print(ReloadReport report, PrintWriter out) {
        if (report.changed().isEmpty()) {
            out.println("nothing has changed");
        }
        report.changed().forEach(change -> out.println("applied: " + change));
        report.needsRestart().forEach(setting -> out.println("needs a restart: " + setting));
    }
}
