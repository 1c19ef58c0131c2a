package io.raftkms.signer.cli.start;

import io.raftkms.signer.cli.connection.MemberCommand;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.service.api.ReloadReport;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code raftkms reload}. */
@Command(
        name = "reload",
        description = {
            "Reload a running member's configuration, keys and TLS files, as SIGHUP does.",
            "Everything is checked first; if anything is wrong, nothing changes. Unchanged links stay connected."
        },
        exitCodeList = {
            ExitHelp.OK + "reloaded, except for settings that are shown as needing a restart",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the configuration has errors: nothing has changed",
            ExitHelp.FILE + "the configuration is missing or unreadable: nothing has changed",
            ExitHelp.KEY + "a key cannot be used: nothing has changed",
            ExitHelp.TLS + "TLS material cannot be used: nothing has changed",
            ExitHelp.WRONG_PLACE + "the member is not running, or is starting or stopping"
        })
public final class ReloadCommand extends MemberCommand<ReloadReport> {
    ReloadCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected ReloadReport ask(MemberConnection connection) {
        return connection.reload();
    }

    @Override
    protected void print(ReloadReport report, PrintWriter out) {
        if (report.changed().isEmpty()) {
            out.println("nothing has changed");
        }
        report.changed().forEach(change -> out.println("in use: " + change));
        report.needsRestart().forEach(setting -> out.println("needs a restart: " + setting));
    }
}
