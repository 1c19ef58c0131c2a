package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.cli.connection.MemberCommand;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.state.PositionOption;
import io.raftkms.signer.service.api.LoweringRequest;
import io.raftkms.signer.service.api.SharesOutcome;
import io.raftkms.signer.service.api.SharesReport;
import io.raftkms.signer.service.api.SharesRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Repaired;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster shares}: what keeps the shares of a threshold key useful over the years. */
@Command(
        name = "shares",
        description = "Refresh and repair the shares of threshold keys while the cluster signs.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            SharesCommand.RefreshCommand.class,
            SharesCommand.RepairCommand.class,
            SharesCommand.AcceptLoweringCommand.class
        })
public final class SharesCommand extends CommandGroup {
    @Command(
            name = "refresh",
            description = {
                "Give every member a new share of the same key. Run it on any member; all must be running.",
                "Old shares do not fit the new ones, but as many old shares as the threshold are still the key: shred backups."
            },
            exitCodeList = {
                ExitHelp.OK + "every member has its new share, and has deleted the old one",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.KEY + "not refreshed; the old shares still sign",
                ExitHelp.NOT_RUNNING
            })
    static final class RefreshCommand extends MemberCommand<SharesReport> {
        @Option(names = "--chain-id", paramLabel = "ID", description = "Only the keys of this chain; default: all.")
        private String chainId;

        RefreshCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected SharesReport ask(MemberConnection connection) {
            return connection.call(AdminRoute.REFRESH_SHARES, new SharesRequest(chainId, null));
        }

        @Override
        protected void print(SharesReport report, PrintWriter out) {
            report.keys()
                    .forEach(key -> out.println("key " + key.address() + ": "
                            + String.join(", ", key.refreshed().members()) + " have shares of generation "
                            + key.refreshed().generation() + ", and have deleted the old ones"));
        }
    }

    @Command(
            name = "repair",
            description = {
                "Give a member without a fitting share a new one, without the key.",
                "Run it on as many other members as the threshold, within 15 minutes. Each one allows it for itself, and the"
                        + " last one makes the share. Never run it for a member that an intruder may control: replace that one."
            },
            exitCodeList = {
                ExitHelp.OK + "allowed here, or the member has its share",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.KEY + "no share was made",
                ExitHelp.NOT_RUNNING
            })
    static final class RepairCommand extends MemberCommand<SharesReport> {
        @Parameters(paramLabel = "NAME", description = "The running member that gets a share.")
        private String name;

        @Option(names = "--chain-id", paramLabel = "ID", description = "Only the keys of this chain; default: all.")
        private String chainId;

        RepairCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected SharesReport ask(MemberConnection connection) {
            return connection.call(AdminRoute.REPAIR_SHARE, new SharesRequest(chainId, name));
        }

        @Override
        protected void print(SharesReport report, PrintWriter out) {
            for (SharesOutcome key : report.keys()) {
                Repaired repaired = key.repaired();
                String helpers = String.join(", ", repaired.helpers());
                out.print("key " + key.address() + ": ");
                if (!repaired.done()) {
                    out.println("allowed on " + helpers + "; run the same command on " + repaired.missing()
                            + " more within 15 minutes");
                } else if (helpers.isEmpty()) {
                    out.println(name + " has share " + repaired.index() + " already, and it fits");
                } else {
                    out.println(name + " has share " + repaired.index() + " now, from " + helpers);
                    out.println(
                            "The others have new shares too. They delete their old ones when every member answers.");
                }
            }
        }
    }

    @Command(
            name = "accept-lowering",
            description = {
                "Let this member sign again above a mark that you have lowered with `state lower`. Run it on every member.",
                "Give the same position as there: a member does not take the leader's word for it. Never run it for a lowering that you did not make."
            },
            exitCodeList = {
                ExitHelp.OK + "accepted on this member",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the record of shares cannot be written",
                ExitHelp.KEY + "the member knows of no lowering to that position",
                ExitHelp.NOT_RUNNING
            })
    static final class AcceptLoweringCommand extends MemberCommand<SharesReport> {
        @Option(
                names = "--chain-id",
                paramLabel = "ID",
                required = true,
                description = "The chain whose mark was lowered.")
        private String chainId;

        @Mixin
        private PositionOption position;

        AcceptLoweringCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected SharesReport ask(MemberConnection connection) {
            return connection.call(
                    AdminRoute.ACCEPT_LOWERING,
                    new LoweringRequest(chainId, position.height(), position.round(), position.step()));
        }

        @Override
        protected void print(SharesReport report, PrintWriter out) {
            report.keys()
                    .forEach(key ->
                            out.println("key " + key.address() + ": this member signs again above " + key.loweredTo()));
        }
    }
}
