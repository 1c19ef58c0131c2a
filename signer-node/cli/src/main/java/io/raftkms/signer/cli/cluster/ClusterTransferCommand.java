package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.TransferReport;
import io.raftkms.signer.admin.api.TransferRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkms cluster transfer}. */
@Command(
        name = "transfer",
        description = "Transfer leadership to another member while signing continues.",
        exitCodeList = {
            ExitHelp.OK + "leadership was transferred, or the named member already leads",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            ExitHelp.NO_LEADER + "leadership did not move"
        })
@NullMarked
public final class ClusterTransferCommand extends MemberCommand<TransferReport> {
    @Option(
            names = "--to",
            paramLabel = "MEMBER",
            description = "Transfer leadership to this member. Default: the most up-to-date follower.")
    private @Nullable String to;

    ClusterTransferCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected TransferReport ask(MemberConnection connection) {
        return connection.onLeader(
                AdminRoute.TRANSFER,
                new TransferRequest(to),
                Remedy.run("cluster transfer").withIf(to != null, "--to", to));
    }

    @Override
    protected void print(TransferReport report, PrintWriter out) {
        out.println(report.leader() + " leads; the transfer took " + report.milliseconds() + " ms");
    }
}
