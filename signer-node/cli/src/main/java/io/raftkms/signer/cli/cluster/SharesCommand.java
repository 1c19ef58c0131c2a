package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.connection.MemberCommand;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.state.PositionOption;
import io.raftkms.signer.service.api.LoweringRequest;
import io.raftkms.signer.service.api.ReshareRequest;
import io.raftkms.signer.service.api.SharesOutcome;
import io.raftkms.signer.service.api.SharesOutcome.Repaired;
import io.raftkms.signer.service.api.SharesReport;
import io.raftkms.signer.service.api.SharesRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.report.Quorum;
import io.raftkms.signer.signing.threshold.Reshared;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster shares}: what keeps the shares of a threshold key useful over the years. */
@Command(
        name = "shares",
        description =
                "Refresh and repair the shares of threshold keys, or change their threshold, while the cluster signs.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            SharesCommand.RefreshCommand.class,
            SharesCommand.RepairCommand.class,
            SharesCommand.ReshareCommand.class,
            SharesCommand.AcceptLoweringCommand.class
        })
public final class SharesCommand extends CommandGroup {
    /** With many keys, and a member that does not answer, a resharing takes minutes. */
    private static final Duration RESHARING = Duration.ofMinutes(10);

    /** Says once for all keys who holds them, and what that tolerates. */
    private static void printPlans(SharesReport report, PrintWriter out) {
        report.keys().stream()
                .filter(key -> key.reshared() != null)
                .flatMap(key -> planLines(key).stream())
                .distinct()
                .forEach(out::println);
    }

    private static List<String> planLines(SharesOutcome key) {
        Reshared plan = key.reshared();
        Quorum quorum = new Quorum(plan.threshold(), plan.holders().size(), key.voters());
        List<String> lines = new ArrayList<>();
        lines.add((plan.missing() > 0 ? "The new shares will go to " : "The holders are ")
                + String.join(", ", plan.holders().keySet()) + ". " + quorum.sentences());
        if (!plan.newcomers().isEmpty()) {
            lines.add("New among them: " + String.join(", ", plan.newcomers()) + ".");
        }
        if (!plan.absent().isEmpty()) {
            lines.add(
                    "Not reachable: " + String.join(", ", plan.absent())
                            + ". A holder that returns gets its new share by itself. The old shares still fit until every holder is back or removed.");
        } else if (plan.missing() == 0 && !plan.settled()) {
            lines.add(
                    "Not every holder has deleted its old share yet. `raftkms cluster status` warns until they have.");
        }
        return lines;
    }

    private static String awaitedConsents(List<String> given, int missing) {
        return "allowed on " + String.join(", ", given) + "; run the same command on " + missing
                + " more of the holders within 15 minutes";
    }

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
            return connection.call(AdminRoute.REFRESH_SHARES, new SharesRequest(chainId, null), RESHARING);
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
            return connection.call(AdminRoute.REPAIR_SHARE, new SharesRequest(chainId, name), RESHARING);
        }

        @Override
        protected void print(SharesReport report, PrintWriter out) {
            for (SharesOutcome key : report.keys()) {
                Repaired repaired = key.repaired();
                String helpers = String.join(", ", repaired.helpers());
                out.print("key " + key.address() + ": ");
                if (!repaired.done()) {
                    out.println(awaitedConsents(repaired.helpers(), repaired.missing()));
                } else if (helpers.isEmpty()) {
                    out.println(name + " has share " + repaired.index() + " already, and it fits");
                } else {
                    out.println(name + " has share " + repaired.index() + " now, from " + helpers);
                }
            }
            printPlans(report, out);
        }
    }

    @Command(
            name = "reshare",
            description = {
                "Change the threshold, or the members that hold shares, without the key.",
                "Run the same command on as many present holders as the present threshold, within 15 minutes. Each one consents for itself, and the last one makes the shares. All new holders must be running."
            },
            exitCodeList = {
                ExitHelp.OK + "consent is given here, or the holders have their new shares",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.KEY + "not finished; the cluster still signs",
                ExitHelp.NOT_RUNNING
            })
    static final class ReshareCommand extends MemberCommand<SharesReport> {
        @Option(
                names = "--threshold",
                paramLabel = "T",
                required = true,
                description = "How many of the new shares sign together.")
        private int threshold;

        @Option(
                names = "--holders",
                paramLabel = "NAME",
                split = ",",
                required = true,
                description = "All members that get a new share.")
        private List<String> holders;

        @Option(
                names = "--allow-no-spare",
                description = "Accept only as many holders as the threshold. One lost share then loses the key.")
        private boolean allowNoSpare;

        @Option(names = "--chain-id", paramLabel = "ID", description = "Only the keys of this chain; default: all.")
        private String chainId;

        ReshareCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected SharesReport ask(MemberConnection connection) {
            List<String> names = holders.stream().map(String::strip).toList();
            return connection.call(
                    AdminRoute.RESHARE, new ReshareRequest(chainId, threshold, names, allowNoSpare), RESHARING);
        }

        @Override
        protected void print(SharesReport report, PrintWriter out) {
            for (SharesOutcome key : report.keys()) {
                Reshared plan = key.reshared();
                out.print("key " + key.address() + ": ");
                if (plan.missing() > 0) {
                    out.println(awaitedConsents(plan.dealers(), plan.missing()));
                } else if (plan.dealers().isEmpty()) {
                    out.println("has this threshold and these holders already");
                } else {
                    out.println("has shares of generation " + plan.generation() + " now, from "
                            + String.join(", ", plan.dealers()));
                }
            }
            printPlans(report, out);
        }

        @Override
        protected void finish(SharesReport report) {
            if (report.keys().stream()
                    .map(SharesOutcome::reshared)
                    .anyMatch(plan -> plan.missing() == 0 && !plan.settled())) {
                throw new CommandException(
                        MessageCode.SHARES_NOT_RENEWED,
                        "the new shares are stored, but the old ones still sign with the old threshold");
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
