package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.certificate.CertificateCommand;
import io.raftkms.signer.cli.cluster.ClusterCommand.ClusterDrainCommand;
import io.raftkms.signer.cli.cluster.ClusterCommand.ClusterFinalizeUpgradeCommand;
import io.raftkms.signer.cli.cluster.ClusterCommand.ClusterTransferCommand;
import io.raftkms.signer.cli.cluster.ClusterCommand.ClusterUndrainCommand;
import io.raftkms.signer.cli.cluster.MembershipCommands.ClusterAddCommand;
import io.raftkms.signer.cli.cluster.MembershipCommands.ClusterRemoveCommand;
import io.raftkms.signer.cli.cluster.MembershipCommands.ClusterReplaceCommand;
import io.raftkms.signer.cli.connection.MemberCommand;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.growth.ClusterGrowCommand;
import io.raftkms.signer.cli.init.ClusterInitCommand;
import io.raftkms.signer.cli.join.ClusterInviteCommand;
import io.raftkms.signer.cli.recovery.ClusterRecoverCommand;
import io.raftkms.signer.cli.relay.ClusterRelayCommand;
import io.raftkms.signer.cli.status.ClusterStatusCommand;
import io.raftkms.signer.service.api.AdminRequest;
import io.raftkms.signer.service.api.DrainReport;
import io.raftkms.signer.service.api.TransferReport;
import io.raftkms.signer.service.api.TransferRequest;
import io.raftkms.signer.service.api.UpgradeReport;
import io.raftkms.signer.service.api.UpgradeRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.report.ClusterReport;
import io.raftkms.signer.service.report.Tolerance;
import io.raftkms.signer.service.report.ToleranceKind;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkms cluster …}. */
@Command(
        name = "cluster",
        description = "Create and manage a cluster.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ClusterInitCommand.class,
            ClusterInviteCommand.class,
            ClusterGrowCommand.class,
            ClusterRecoverCommand.class,
            ClusterRunCommand.class,
            ClusterStatusCommand.class,
            ClusterTransferCommand.class,
            ClusterDrainCommand.class,
            ClusterUndrainCommand.class,
            ClusterAddCommand.class,
            ClusterRemoveCommand.class,
            ClusterReplaceCommand.class,
            CertificateCommand.class,
            ClusterRelayCommand.class,
            SharesCommand.class,
            ClusterFinalizeUpgradeCommand.class,
        })
public final class ClusterCommand extends CommandGroup {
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
    static final class ClusterTransferCommand extends MemberCommand<TransferReport> {
        @Option(
                names = "--to",
                paramLabel = "MEMBER",
                description = "Transfer leadership to this member. Default: the most up-to-date follower.")
        private String to;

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
    abstract static class DrainingCommand extends MemberCommand<DrainReport> {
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

    /** {@code raftkms cluster drain}. */
    @Command(
            name = "drain",
            description = "Drain this member before maintenance on its host. The member gives up leadership, and no"
                    + " longer tries to become the leader. It still takes part in signing and in Raft votes. The"
                    + " member stays drained, even after a restart, until you run `cluster undrain`.")
    static final class ClusterDrainCommand extends DrainingCommand {
        @Option(
                names = "--allow-outage",
                description = "Drain this member even if the cluster cannot sign without this member's key share."
                        + " Signing then stops while the member is down.")
        private boolean allowOutage;

        ClusterDrainCommand(Environment environment) {
            super(environment, AdminRoute.DRAIN);
        }

        @Override
        protected DrainReport ask(MemberConnection connection) {
            ClusterReport status = connection.status();
            List<Tolerance.Need> unmet = new Tolerance(status).without(List.of(status.self()));
            String outage = "signing stops while " + status.self() + " is down: ";
            for (Tolerance.Need need : unmet) {
                if (need.kind() == ToleranceKind.SHARES && !allowOutage) {
                    throw new CommandException(
                            MessageCode.DRAIN_REFUSED,
                            outage + need.sentence(),
                            Advice.of(
                                    (need.possible() > need.required()
                                                    ? "First start or repair the other members. "
                                                    : "No other member can hold a spare share. ")
                                            + "To accept the outage, run: ",
                                    Remedy.run("cluster drain").with("--allow-outage")));
                }
            }
            DrainReport report = super.ask(connection);
            unmet.stream().findFirst().ifPresent(need -> say("WARNING: " + outage + need.sentence()));
            return report;
        }
    }

    /** {@code raftkms cluster undrain}. */
    @Command(name = "undrain", description = "Allow a drained member to become the leader again.")
    static final class ClusterUndrainCommand extends DrainingCommand {
        ClusterUndrainCommand(Environment environment) {
            super(environment, AdminRoute.UNDRAIN);
        }
    }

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
                ExitHelp.REFUSED + "a member does not answer or runs an older version",
                ExitHelp.NO_LEADER_IN_TIME
            })
    static final class ClusterFinalizeUpgradeCommand extends MemberCommand<UpgradeReport> {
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
}
