package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.api.MissedRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainView;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Table;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain missed}. */
@NullMarked
@Command(
        name = "missed",
        description = "List the missed blocks and lost proposals of the last week, each with its cause.",
        exitCodeList = {
            ExitHelp.OK + "the record is shown, whatever it contains",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING
        })
public final class ChainMissedCommand extends MemberCommand<MissedReport> {
    /** The member may have to fetch a week from the others. */
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id = "";

    @Option(
            names = "--height",
            paramLabel = "N",
            description = "Show only this block, with its connections and requests.")
    private @Nullable Long height;

    ChainMissedCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        if (height != null && height < 1) {
            throw new CommandException(MessageCode.USAGE, "--height must be 1 or more");
        }
    }

    @Override
    protected MissedReport ask(MemberConnection connection) {
        MissedReport report = connection.call(AdminRoute.MISSED, new MissedRequest(id, height), LIMIT);
        if (!report.watched() && report.voted() + report.missed() + report.outside() == 0) {
            // Fails if the cluster has no such chain.
            ChainView.show(connection, id);
        }
        return report;
    }

    @Override
    protected void print(MissedReport report, PrintWriter out) {
        out.println(id + ": " + summary(report));
        if (!report.rows().isEmpty()) {
            Table table = new Table("%-6s  %-4s  %-4s  %-5s  %s", "BLOCKS", "WHAT", "TIME", "CAUSE", "OBSERVED");
            report.rows()
                    .forEach(row -> table.row(
                            row.heights(),
                            what(row),
                            row.time(),
                            MissCause.ofWord(row.cause()).label(),
                            row.explanation()));
            print(table, out);
        }
        report.rows().stream().flatMap(row -> Stream.ofNullable(row.seen())).forEach(seen -> print(seen, out));
        if (!report.watched()) {
            out.println("This member has no RPC for the chain, so it records no new blocks.");
        }
        report.unreachable().forEach(member -> out.println("The record of member " + member + " could not be read."));
    }

    private String summary(MissedReport report) {
        HeightRange heights = report.heights();
        if (heights == null) {
            return "no block is recorded, so it is unknown whether any was missed.";
        }
        if (height == null) {
            return "the record covers blocks %d to %d: %d voted, %d missed%s."
                    .formatted(
                            heights.from(),
                            heights.to(),
                            report.voted(),
                            report.missed(),
                            report.outside() == 0 ? "" : ", " + report.outside() + " outside the validator set");
        }
        if (report.outside() > 0) {
            return "the validator was not in the validator set at block " + height + ".";
        }
        if (report.voted() > 0) {
            return "block " + height + " has the validator's vote.";
        }
        return "block " + height + (report.missed() > 0 ? " lacks the validator's vote." : " is not recorded.");
    }

    private static String what(Miss row) {
        long count = row.to() - row.from() + 1;
        return switch (row.kind()) {
            case Miss.BLOCK -> count + " missed";
            case Miss.PROPOSAL -> "proposal lost";
            default -> count + " not seen";
        };
    }

    private static void print(Miss.Seen seen, PrintWriter out) {
        out.println();
        out.println("Connected at that time: node " + word(seen.node())
                + (seen.relay() == null ? "" : ", relay " + word(seen.relay())) + ", leader " + word(seen.leader()));
        if (seen.requests().isEmpty()) {
            out.println("No request was observed at this height.");
            return;
        }
        Table table = new Table(
                "%-7s  %-5s  %-4s  %-7s  %-7s  %-4s  %s",
                "REQUEST", "ROUND", "FROM", "ARRIVED", "DELAYED", "TOOK", "ANSWER");
        seen.requests()
                .forEach(one -> table.row(
                        one.step(),
                        one.round(),
                        one.link(),
                        (one.arrivedMs() > 0 ? "+" : "") + one.arrivedMs() + " ms",
                        one.delayedMs() + " ms",
                        one.tookMs() + " ms",
                        one.answer()));
        print(table, out);
        out.println(
                "ARRIVED counts from when the precommit was due. DELAYED is extra time between the node and the member.");
    }

    /** Other members have written these texts. */
    private static void print(Table table, PrintWriter out) {
        out.println();
        table.lines().forEach(line -> out.println(line.replaceAll("\\p{C}", "?")));
    }

    private static String word(@Nullable Boolean connected) {
        return Optional.ofNullable(connected).map(known -> known ? "yes" : "no").orElse("unknown");
    }
}
