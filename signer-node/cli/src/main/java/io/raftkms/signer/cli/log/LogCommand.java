package io.raftkms.signer.cli.log;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command.Confirm;
import io.raftkms.consensus.ledger.Command.Define;
import io.raftkms.consensus.ledger.Command.Distrust;
import io.raftkms.consensus.ledger.Command.Enrol;
import io.raftkms.consensus.ledger.Command.FinalizeUpgrade;
import io.raftkms.consensus.ledger.Command.Guess;
import io.raftkms.consensus.ledger.Command.Lower;
import io.raftkms.consensus.ledger.Command.Noop;
import io.raftkms.consensus.ledger.Command.Pause;
import io.raftkms.consensus.ledger.Command.Raise;
import io.raftkms.consensus.ledger.Command.Reserve;
import io.raftkms.consensus.ledger.Command.Resume;
import io.raftkms.consensus.ledger.Command.Return;
import io.raftkms.consensus.ledger.Command.Rotate;
import io.raftkms.consensus.ledger.Command.Seal;
import io.raftkms.consensus.ledger.Command.Unseal;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.consensus.storage.LogInspection;
import io.raftkms.consensus.storage.LogInspection.LoggedEntry;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.log.LogCommand.LogInspectCommand;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms log …}. */
@Command(
        name = "log",
        description = "Inspect a member's Raft log.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {LogInspectCommand.class})
public final class LogCommand extends CommandGroup {
    /** {@code raftkms log inspect DATA_DIR}. */
    @Command(
            name = "inspect",
            description = {
                "Show the segments and entries of a Raft log.",
                "The command works offline on a data directory or a copy, and changes nothing.",
                "If the member is running, the last record of the newest log segment can appear incomplete."
            },
            exitCodeList = {
                ExitHelp.OK + "the log is intact",
                ExitHelp.WRONG_USAGE,
                ExitHelp.FILE + "the Raft log is missing or unreadable",
                ExitHelp.STATE + "part of the log is incomplete or damaged"
            })
    static final class LogInspectCommand extends BaseCommand {
        private static final int MOST = 100_000;

        @Parameters(paramLabel = "DATA_DIR", description = "A member's data directory, or a copy.")
        private Path directory;

        @Option(names = "--from", paramLabel = "INDEX", description = "Start at this entry.", defaultValue = "0")
        private long from;

        @Option(names = "--to", paramLabel = "INDEX", description = "Stop after this entry (default: the last entry).")
        private long to = Long.MAX_VALUE;

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "Show at most this many entries, from 0 to " + MOST + " (default: ${DEFAULT-VALUE}).",
                defaultValue = "1000")
        private int limit;

        @Mixin
        private ResultOption result;

        LogInspectCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            require(limit >= 0 && limit <= MOST, "--limit must be from 0 to " + MOST);
            Path at = environment.path(directory);
            List<LogReport.Entry> entries = new ArrayList<>();
            LogInspection found;
            try {
                found = LogInspection.of(at, entry -> {
                    long index = entry.at().index();
                    if (index >= from && index <= to && entries.size() < limit) {
                        entries.add(LogReport.Entry.of(entry));
                    }
                });
            } catch (IOException e) {
                throw new CommandException(
                        MessageCode.NOT_A_DATA_DIRECTORY, at + " cannot be read: " + Text.reason(e), e);
            }
            if (found.segments().isEmpty()) {
                throw new CommandException(MessageCode.NOT_A_DATA_DIRECTORY, "there is no Raft log in " + at);
            }
            LogReport report = LogReport.of(found, entries);
            result.print(report, out -> print(report, out));
            boolean sound =
                    report.damages().isEmpty() && report.segments().stream().noneMatch(LogReport.Segment::damaged);
            report.damages().forEach(damage -> err().println(MessageCode.DATA_DAMAGED.code() + " " + damage));
            return sound ? ExitCode.OK.code() : ExitCode.STATE.code();
        }

        private static void print(LogReport report, PrintWriter out) {
            out.println("directory " + report.directory()
                    + (report.holder() == null ? "" : ", in use by process " + report.holder()));
            for (LogReport.Segment segment : report.segments()) {
                out.println("segment   " + segment.file() + (segment.open() ? " (open)" : "") + ": " + segment.entries()
                        + " entries from " + segment.first()
                        + (segment.last() == null ? "" : " to " + segment.last() + " (term " + segment.lastTerm() + ")")
                        + ", " + segment.bytes() + " bytes" + (segment.damaged() ? ", DAMAGED" : ""));
            }
            report.entries().forEach(entry -> out.println(entry.line()));
        }
    }

    /**
     * What {@code log inspect --json} prints.
     *
     * @param holder process id of the member that uses the directory, if the system tells
     */
    record LogReport(String directory, Long holder, List<Segment> segments, List<Entry> entries, List<String> damages) {
        /**
         * @param first index of the first entry, according to the file's name
         * @param last index of the last readable entry; null if there is none
         */
        record Segment(
                String file,
                boolean open,
                long bytes,
                long first,
                Long last,
                Long lastTerm,
                long entries,
                boolean damaged) {
            static Segment of(LogInspection.Segment segment) {
                Optional<LogPosition> last = segment.last();
                return new Segment(
                        segment.file().getFileName().toString(),
                        segment.open(),
                        segment.bytes(),
                        segment.first(),
                        last.map(LogPosition::index).orElse(null),
                        last.map(LogPosition::term).orElse(null),
                        segment.entries(),
                        segment.damage().isPresent());
            }
        }

        /**
         * @param kind configuration or metadata for Raft's own entries, else the command
         * @param key type and hex. This and chain, h/r/s and bytes are null for entries that do not have them
         * @param detail other values of the command, or why the entry cannot be decoded
         */
        record Entry(
                long index,
                long term,
                String kind,
                Integer version,
                String chainId,
                String key,
                Long height,
                Integer round,
                String step,
                String signBytes,
                String detail) {
            static Entry of(LoggedEntry entry) {
                if (entry.entry().isEmpty()) {
                    String kind = entry.unknown().isPresent() ? "unknown" : entry.kind();
                    return plain(entry.at(), kind, null, entry.unknown().orElse(null));
                }
                int version = entry.entry().get().version();
                var command = entry.entry().get().command();
                return switch (command) {
                    case Reserve reserve -> {
                        Reservation reserved = reserve.reservation();
                        yield of(entry, "reserve", reserve.key(), reserved.at(), hex(reserved.signBytes()), null);
                    }
                    case Guess guess -> {
                        String detail = "made by " + guess.guess().member();
                        yield of(entry, "guess", guess.key(), guess.guess().at(), hex(guess.signBytes()), detail);
                    }
                    case Enrol enrol -> {
                        String detail = enrol.enrolment() + (enrol.paused() ? ", paused" : "");
                        yield of(entry, "enrol", enrol.key(), enrol.enrolment().mark(), null, detail);
                    }
                    case Noop _ -> plain(entry.at(), "noop", version, null);
                    case Return _,
                            Raise _,
                            Lower _,
                            Confirm _,
                            Distrust _,
                            Define _,
                            Rotate _,
                            Seal _,
                            Unseal _,
                            Pause _,
                            Resume _,
                            FinalizeUpgrade _ -> {
                        String kind = command.getClass().getSimpleName().toLowerCase(Locale.ROOT);
                        yield plain(entry.at(), kind, version, command.toString());
                    }
                };
            }

            private static Entry plain(LogPosition at, String kind, Integer version, String detail) {
                return new Entry(at.index(), at.term(), kind, version, null, null, null, null, null, null, detail);
            }

            private static Entry of(
                    LoggedEntry entry,
                    String kind,
                    KeyId key,
                    HeightRoundStep position,
                    String signBytes,
                    String detail) {
                return new Entry(
                        entry.at().index(),
                        entry.at().term(),
                        kind,
                        entry.entry().orElseThrow().version(),
                        key.chainId(),
                        key.publicKey().type().wireName() + ":"
                                + hex(key.publicKey().bytes()),
                        position.height(),
                        position.round(),
                        position.step().toString(),
                        signBytes,
                        detail);
            }

            private static String hex(ByteString bytes) {
                return HexFormat.of().formatHex(bytes.toByteArray());
            }

            String line() {
                String position = chainId == null
                        ? ""
                        : " chain " + chainId + " key " + key.substring(0, Math.min(key.length(), 24)) + " h/r/s "
                                + height + "/" + round + "/" + step;
                return index + " (term " + term + ") " + kind + position + (detail == null ? "" : " " + detail);
            }
        }

        static LogReport of(LogInspection found, List<Entry> entries) {
            return new LogReport(
                    found.directory().toString(),
                    found.holder().orElse(null),
                    found.segments().stream().map(Segment::of).toList(),
                    entries,
                    found.damages());
        }
    }
}
