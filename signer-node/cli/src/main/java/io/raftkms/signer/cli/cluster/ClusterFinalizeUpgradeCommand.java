package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.UpgradeReport;
import io.raftkms.signer.admin.api.UpgradeRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** {@code raftkms cluster finalize-upgrade}. */
@Command(
        name = "finalize-upgrade",
        description = {
            "Run this command after you have upgraded every member. It switches the cluster to"
                    + " the new version of the Raft log format. Members can then no longer be downgraded to"
                    + " the old version of raftkms.",
            "The command is refused until every member supports the new version. It is safe to" + " repeat."
        },
        exitCodeList = {
            ExitHelp.OK + "the cluster uses the newest log entry version that all its members support",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            ExitHelp.REFUSED + "a member does not answer or does not support the newest log version",
            ExitHelp.NO_LEADER_IN_TIME
        })
@NullMarked
public final class ClusterFinalizeUpgradeCommand extends MemberCommand<UpgradeReport> {
    ClusterFinalizeUpgradeCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected UpgradeReport ask(MemberConnection connection) {
        return connection.onLeader(
                AdminRoute.FINALIZE_UPGRADE, new UpgradeRequest(), Remedy.run("cluster finalize-upgrade"));
    }

    @Override
    protected void print(UpgradeReport report, PrintWriter out) {
        out.println(
                report.already()
                        ? "nothing to do: log entries have version " + report.version()
                                + ", and no member supports a newer version"
                        : "log entries have version " + report.version() + " from now on");
    }
}
