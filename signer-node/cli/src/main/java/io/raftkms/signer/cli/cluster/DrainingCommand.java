package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.DrainReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** What {@code cluster drain} and {@code cluster undrain} have in common. */
@Command(
        exitCodeList = {
            ExitHelp.OK + "the change is complete, or was already made",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "refused: no other member could lead, or too few shares would be left",
            ExitHelp.NO_LEADER + "leadership did not move"
        })
@NullMarked
abstract class DrainingCommand extends MemberCommand<DrainReport> {
    private final AdminRoute<AdminRequest, DrainReport> route;

    DrainingCommand(Environment environment, AdminRoute<AdminRequest, DrainReport> route) {
        super(environment);
        this.route = route;
    }

    @Override
    protected DrainReport ask(MemberConnection connection) {
        return connection.call(route, new AdminRequest());
    }

    @Override
    protected void print(DrainReport report, PrintWriter out) {
        out.println(report.member() + (report.drained() ? " is drained; " : " is not drained; ")
                + (report.leader() == null ? "nobody" : report.leader()) + " leads");
    }
}
