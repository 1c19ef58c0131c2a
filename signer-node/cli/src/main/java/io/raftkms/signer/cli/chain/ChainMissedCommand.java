package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.DurationText;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.api.MissedRequest;
import io.raftkms.signer.admin.api.RecordState;
import io.raftkms.signer.admin.api.WeekReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.RecordStates;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainView;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Table;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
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
        description = {
            "List the missed blocks and lost proposals of the last week, each with its cause.",
            "Without a chain, list the incidents of all chains, the newest first."
        },
        exitCodeList = {
            ExitHelp.OK + "the record is shown, whatever it contains",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING
        })
public final class ChainMissedCommand extends MemberCommand<Record> {
    /** The member may have to fetch a week from the others. */
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** A member that has just started first reads the whole week of each chain, and yields to votes meanwhile. */
    private static final Duration FOR_EACH_CHAIN = Duration.ofSeconds(1);

    @Parameters(paramLabel = "ID", arity = "0..1", description = "The chain id. Default: all chains.")
    private @Nullable String id;

    @Option(
            names = "--height",
            paramLabel = "N",
            description = "Show only this block of the chain, with its connections and requests.")
    private @Nullable Long height;

    ChainMissedCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        if (height != null && id == null) {
            throw new CommandException(MessageCode.USAGE, "--height needs a chain id");
        }
        return super.call();
    }

    @Override
    protected void check(Configuration configuration) {
        if (height != null && height < 1) {
            throw new CommandException(MessageCode.USAGE, "--height must be 1 or more");
        }
    }

    @Override
    protected Record ask(MemberConnection connection) {
        if (id == null) {
            return connection.get(
                    AdminRoute.WEEK,
                    LIMIT.plus(FOR_EACH_CHAIN.multipliedBy(
                            connection.ledger().keys().size())));
        }
        MissedReport report = connection.call(AdminRoute.MISSED, new MissedRequest(id, height), LIMIT);
        if (!report.watched() && report.voted() + report.missed() + report.outside() == 0) {
            // Fails if the cluster has no such chain.
            ChainView.show(connection, id);
        }
        RecordState.Newest newest = report.newest();
        return report.with(connection.status().chains().stream()
                .filter(chain -> chain.chainId().equals(id))
                .findFirst()
                .map(chain -> RecordStates.of(chain, report.watched(), newest))
                .orElseGet(() ->
                        new RecordState(RecordState.INACTIVE, newest == null ? null : newest.ageMs(), null, null)));
    }

    @Override
    protected void print(Record report, PrintWriter out) {
        if (report instanceof WeekReport week) {
            printLines(MissedText.week(week), out);
        } else {
            printChain((MissedReport) report, out);
        }
    }

    private void printChain(MissedReport report, PrintWriter out) {
        RecordState record = Objects.requireNonNull(report.record());
        List<String> trouble = MissedText.trouble(report.chainId(), record);
        if (!trouble.isEmpty()) {
            printLines(trouble, out);
            out.println();
        }
        printLines(MissedText.wrapped("", id + ": " + summary(report)), out);
        if (!record.stopped()) {
            Optional.ofNullable(record.ageMs())
                    .ifPresent(ms ->
                            out.println("The newest recorded block is from " + DurationText.ofMillis(ms) + " ago."));
        }
        if (record.catchingUp()) {
            out.println("The record is catching up, so the newest misses may be absent.");
        }
        if (!report.rows().isEmpty()) {
            Table table = new Table("%-6s  %-4s  %-4s  %s", "BLOCKS", "WHAT", "TIME", "CAUSE");
            report.rows()
                    .forEach(row -> table.row(
                            row.heights(),
                            what(row),
                            row.time(),
                            MissCause.ofWord(row.cause()).label()));
            Iterator<String> lines = table.lines().iterator();
            printLines(List.of("", lines.next()), out);
            for (Miss row : report.rows()) {
                printLines(List.of(lines.next()), out);
                printLines(MissedText.wrapped(MissedText.INDENT, row.explanation()), out);
            }
        }
        report.rows().stream().flatMap(row -> Stream.ofNullable(row.seen())).forEach(seen -> print(seen, out));
        if (!report.watched()) {
            out.println("This member has no RPC for the chain, so it records no new blocks.");
        }
        report.unreachable().forEach(member -> out.println(MissedText.unreachable(member)));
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
                "%-7s  %-5s  %-4s  %-7s  %-7s  %-7s  %s",
                "REQUEST", "ROUND", "FROM", "ARRIVED", "NETWORK", "CLUSTER", "ANSWER");
        seen.requests()
                .forEach(one -> table.row(
                        one.step(),
                        one.round(),
                        one.link(),
                        (one.arrivedMs() > 0 ? "+" : "") + one.arrivedMs() + " ms",
                        one.delayedMs() == 0 ? "-" : one.delayedMs() + " ms",
                        one.tookMs() + " ms",
                        one.answer()));
        out.println();
        printLines(table.lines(), out);
        out.println();
        out.println("ARRIVED  at the relay or member, counted from the precommit's due time");
        out.println("NETWORK  the time between the relay and the member, where it was measured");
        out.println("CLUSTER  the time that the cluster took to answer");
    }

    /** Other members have written these texts. */
    private static void printLines(List<String> lines, PrintWriter out) {
        lines.forEach(line -> out.println(line.replaceAll("\\p{C}", "?")));
    }

    private static String word(@Nullable Boolean connected) {
        return Optional.ofNullable(connected).map(known -> known ? "yes" : "no").orElse("unknown");
    }
}
