package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.LoweringRequest;
import io.raftkms.signer.admin.api.ReshareRequest;
import io.raftkms.signer.admin.api.SharesOutcome;
import io.raftkms.signer.admin.api.SharesOutcome.Repaired;
import io.raftkms.signer.admin.api.SharesReport;
import io.raftkms.signer.admin.api.SharesRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.Quorum;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ConfirmedReceivers;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.cli.options.PositionOption;
import io.raftkms.signer.operator.chain.NewReceivers;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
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
            lines.add("New holders: " + String.join(", ", plan.newcomers()) + ".");
        }
        if (!plan.absent().isEmpty()) {
            lines.add("Unreachable: " + String.join(", ", plan.absent())
                    + ". A holder gets its new share automatically when it returns. The old shares"
                    + " remain valid until every holder is back or removed.");
        } else if (plan.missing() == 0 && !plan.settled()) {
            lines.add("Not every holder has deleted its old share yet. `" + Remedy.named("status")
                    + "` shows a warning until" + " all old shares are deleted.");
        }
        return lines;
    }

    private static String awaitedConsents(List<String> given, int missing) {
        return "approved on " + String.join(", ", given) + "; run the same command on " + missing
                + " more of the holders within 15 minutes";
    }

    @Command(
            name = "refresh",
            description = {
                "Give every member a new share of the same key. Run this command on any member."
                        + " All members must be running.",
                "Old shares cannot be combined with new shares. However, old shares can still be"
                        + " combined with each other to rebuild the key. Shred all copies of the old shares,"
                        + " except a backup that you need: T shares of one generation, each in a different place."
            },
            exitCodeList = {
                ExitHelp.OK + "every member has its new share, and has deleted the old one",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.KEY + "the shares were not refreshed; the old shares still sign",
                ExitHelp.NOT_RUNNING
            })
    static final class RefreshCommand extends MemberCommand<SharesReport> {
        @Option(
                names = "--chain-id",
                paramLabel = "ID",
                description = "Select only the keys of this chain. Default: all keys.")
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
                "Create a new key share for a member whose share is missing or outdated. The whole"
                        + " key is not needed.",
                "Members that hold a valid share must approve the repair. With a threshold of 2, for"
                        + " example, run this command on two of those members within 15 minutes. The share is"
                        + " created as soon as enough members have approved. Never repair the share of a member"
                        + " that may be compromised: replace that member."
            },
            exitCodeList = {
                ExitHelp.OK + "this member approved the repair, or the repair is complete",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.KEY + "no share was created",
                ExitHelp.NOT_RUNNING
            })
    static final class RepairCommand extends MemberCommand<SharesReport> {
        @Parameters(paramLabel = "NAME", description = "The running member that gets a share.")
        private String name;

        @Option(
                names = "--chain-id",
                paramLabel = "ID",
                description = "Select only the keys of this chain. Default: all keys.")
        private String chainId;

        @Mixin
        private ConfirmedReceivers receivers;

        RepairCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected SharesReport ask(MemberConnection connection) {
            new NewReceivers(connection, err(), receivers.to()).confirmForRepair(name);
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
                    out.println(name + " already has share " + repaired.index() + ", which is valid");
                } else {
                    out.println(name + " now has share " + repaired.index() + ", created by " + helpers);
                }
            }
            printPlans(report, out);
        }
    }

    @Command(
            name = "reshare",
            description = {
                "Change the threshold, or the members that hold key shares. The whole key is not" + " needed.",
                "The current share holders must approve the change. If the current threshold is 2,"
                        + " for example, run the same command on two holders within 15 minutes. The new shares"
                        + " are created as soon as enough holders have approved. All new holders must be"
                        + " running."
            },
            exitCodeList = {
                ExitHelp.OK + "this member approved the change, or the holders have their new shares",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.KEY + "the change is not complete; the cluster still signs",
                ExitHelp.NOT_RUNNING
            })
    static final class ReshareCommand extends MemberCommand<SharesReport> {
        @Option(
                names = "--threshold",
                paramLabel = "T",
                required = true,
                description = "Require this many of the new shares for a signature.")
        private int threshold;

        @Option(
                names = "--holders",
                paramLabel = "NAME",
                split = ",",
                required = true,
                description = "Give new shares to exactly these members.")
        private List<String> holders;

        @Option(
                names = "--allow-no-spare",
                description = "Allow a threshold that needs every share, such as 2 of 2. If one share is then lost,"
                        + " the key is lost.")
        private boolean allowNoSpare;

        @Option(
                names = "--chain-id",
                paramLabel = "ID",
                description = "Select only the keys of this chain. Default: all keys.")
        private String chainId;

        @Mixin
        private ConfirmedReceivers receivers;

        ReshareCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected SharesReport ask(MemberConnection connection) {
            List<String> names = holders.stream().map(String::strip).toList();
            new NewReceivers(connection, err(), receivers.to()).confirmForResharing(names);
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
                    out.println("already has this threshold and these holders");
                } else {
                    out.println("now has shares of generation " + plan.generation() + ", created by "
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
                "Confirm to this member that you have lowered the mark with `state lower`. The member"
                        + " can then sign with its key share at heights between the new mark and the old mark."
                        + " Run this command on every member.",
                "Give the same position that you gave to `state lower`. Your confirmation tells the member that the"
                        + " mark was lowered by you, and not by a compromised leader. Never run this command unless"
                        + " you lowered the mark yourself."
            },
            exitCodeList = {
                ExitHelp.OK + "this member accepted the lowered mark",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the record of shares cannot be written",
                ExitHelp.KEY + "the member has no record that the mark was lowered to that position",
                ExitHelp.NOT_RUNNING
            })
    static final class AcceptLoweringCommand extends MemberCommand<SharesReport> {
        @Option(
                names = "--chain-id",
                paramLabel = "ID",
                required = true,
                description = "Select the chain whose mark was lowered.")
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
