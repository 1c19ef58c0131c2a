package io.raftkms.signer.cli.audit;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.audit.AuditCommand.AuditConflictsCommand;
import io.raftkms.signer.cli.audit.AuditCommand.AuditExportCommand;
import io.raftkms.signer.cli.audit.AuditCommand.AuditVerifyCommand;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.AuditSettings;
import io.raftkms.signer.home.audit.AuditVerification.AuditFinding;
import io.raftkms.signer.home.audit.AuditVerification.AuditVerdict;
import io.raftkms.signer.operator.audit.AuditFiles;
import io.raftkms.signer.operator.audit.AuditFiles.Conflicts;
import io.raftkms.signer.operator.audit.AuditFiles.Found;
import io.raftkms.signer.operator.audit.AuditFiles.Payload;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms audit …}. */
@Command(
        name = "audit",
        description = "Verify and read a member's audit log.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {AuditVerifyCommand.class, AuditExportCommand.class, AuditConflictsCommand.class})
public final class AuditCommand extends CommandGroup {
    /** Reads a chain: in a directory, which may be a copy, or that of a configuration. */
    abstract static class AuditFilesCommand extends BaseCommand {
        @Parameters(
                paramLabel = "DIR",
                arity = "0..1",
                description = "Read the audit log in this directory (default: data/audit of the configured member).")
        private Path directory;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "FILE",
                description = "Read the paths of the audit log and the anchor file from this configuration file."
                        + " The anchor file holds the number and hash of the log's last line.")
        private Path config;

        AuditFilesCommand(Environment environment) {
            super(environment);
        }

        final AuditFiles files() {
            Optional<AuditSettings> settings = directory != null && config == null
                    ? Optional.empty()
                    : Optional.of(ConfigurationOption.read(environment, config).audit());
            Path files = directory == null ? settings.orElseThrow().directory() : environment.path(directory);
            return AuditFiles.in(files, settings.map(AuditSettings::anchor));
        }
    }

    /** {@code raftkms audit verify}. */
    @Command(
            name = "verify",
            description = {
                "Verify the hash chain of an audit log.",
                "If lines were changed, removed or added, the command prints the file and the line number.",
                "The hash chain alone cannot show that the end of the log was cut off. The member therefore saves the"
                        + " log's head (the number and hash of its last line) in the anchor file. For DIR, the command"
                        + " reads DIR.anchor, unless you give -c or --anchor. An intruder can rewrite that file too, so"
                        + " also save heads on another host, and pass them with --head."
            },
            exitCodeList = {
                ExitHelp.OK + "the audit log is intact",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the audit log is missing or unreadable",
                ExitHelp.REFUSED + "lines were changed, removed or added",
                ExitHelp.FOUND + "neither an anchor file nor --head verifies the end of the log"
            })
    static final class AuditVerifyCommand extends AuditFilesCommand {
        @Option(
                names = "--head",
                paramLabel = "SEQ:HASH",
                description = "Check that one line of the log is unchanged. SEQ is the line's sequence number, and"
                        + " HASH is its hash. Give values that you saved earlier. Can be repeated.")
        private List<String> given = List.of();

        @Option(
                names = "--anchor",
                paramLabel = "FILE",
                description = "Check the log against this anchor file, which holds the number and hash of the log's"
                        + " last line. A member saves these values every second, by default in data/audit.anchor.")
        private Path anchor;

        @Mixin
        private ResultOption result;

        AuditVerifyCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            AuditVerdict verdict = files().verify(given, Optional.ofNullable(environment.path(anchor)), this::usage);
            if (verdict.intact()) {
                result.print(verdict, out -> print(verdict, out));
                return ExitCode.OK.code();
            }
            List<Failure> failures = verdict.findings().isEmpty()
                    ? List.of(Failure.of(
                            MessageCode.AUDIT_END_UNVERIFIED,
                            verdict.directory() + " ends with " + verdict.head()
                                    + ", but no anchor file shows that this is the last line"))
                    : verdict.findings().stream()
                            .map(finding -> Failure.of(MessageCode.AUDIT_DAMAGED, verdict.directory() + "/" + finding))
                            .toList();
            if (!result.asJson()) {
                throw new CommandException(failures);
            }
            result.print(verdict, _ -> {});
            return failures.getFirst().code().exitCode().code();
        }

        private static void print(AuditVerdict verdict, PrintWriter out) {
            out.println(verdict.directory() + " is intact: " + verdict.lines() + " lines in "
                    + Text.counted(verdict.files(), "file") + ", starting at line " + verdict.firstSeq());
            out.println("head " + verdict.head() + ", covers the Raft log up to index " + verdict.upto());
            for (AuditFinding gap : verdict.gaps()) {
                out.println("gap: " + gap);
            }
            verdict.notes().forEach(note -> out.println("note: " + note));
        }
    }

    /** {@code raftkms audit export}. */
    @Command(
            name = "export",
            description = {"Print the audit log for a time range.", "Verify the log first with `raftkms audit verify`."
            },
            exitCodeList = {
                ExitHelp.OK + "printed",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the audit log is missing or unreadable"
            })
    static final class AuditExportCommand extends AuditFilesCommand {
        @Option(
                names = "--from",
                paramLabel = "TIME",
                description =
                        "Start at this time, such as 2026-11-22 or 2026-11-22T12:00:00Z (default: the start of the log).")
        private String from;

        @Option(
                names = "--to",
                paramLabel = "TIME",
                description = "Stop before this time (default: the end of the log).")
        private String to;

        @Option(
                names = "--kind",
                paramLabel = "KIND",
                description = "Print only lines of this kind, such as `applied` or `release`.")
        private String kind;

        @Option(names = "--json", description = "Print the original JSON lines, including their hashes.")
        private boolean asJson;

        AuditExportCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            Instant first = instant(from, Instant.MIN);
            Instant end = instant(to, Instant.MAX);
            PrintWriter out = out();
            long unreadable = files().read(line -> {
                if (!line.time().isBefore(first)
                        && line.time().isBefore(end)
                        && (kind == null || kind.equals(line.kind()))) {
                    // Unlike println, this does not flush each of millions of lines.
                    out.print((asJson ? line.text() : line.summary()) + "\n");
                }
            });
            if (unreadable > 0) {
                err().println(unreadable + " lines cannot be read; run " + Remedy.named("audit verify"));
            }
            out.flush();
            return ExitCode.OK.code();
        }

        private Instant instant(String text, Instant otherwise) {
            if (text == null) {
                return otherwise;
            }
            try {
                return text.contains("T")
                        ? Instant.parse(text)
                        : LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
            } catch (DateTimeException _) {
                throw usage(text + " is not a valid time; use the format 2026-11-22 or 2026-11-22T12:00:00Z");
            }
        }
    }

    /** {@code raftkms audit conflicts}. */
    @Command(
            name = "conflicts",
            description = {
                "List conflicting signing requests.",
                "A request conflicts if different data was already reserved at the same height, round"
                        + " and step. The command shows both the requested data and the reserved data.",
                "raftkms has refused every request in the list. A conflict means that a validator"
                        + " node is faulty, or that several nodes share the key."
            },
            exitCodeList = {
                ExitHelp.OK + "the conflicts were listed, or there are none",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the audit log is missing or unreadable"
            })
    static final class AuditConflictsCommand extends AuditFilesCommand {
        @Mixin
        private ResultOption result;

        AuditConflictsCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            Conflicts found = files().conflicts();
            result.print(found, out -> print(found.conflicts(), found.unreadable(), out));
            return ExitCode.OK.code();
        }

        private static void print(List<Found> conflicts, long unreadable, PrintWriter out) {
            if (conflicts.isEmpty()) {
                out.println("no conflicting requests");
            }
            for (Found one : conflicts) {
                out.println(one.time() + " line " + one.seq() + ": chain " + one.chain() + ", "
                        + (one.validator() == null ? "log entry " + one.index() : "validator " + one.validator())
                        + ", h/r/s " + one.height() + "/" + one.round() + "/" + one.step());
                out.println("  key      " + one.key());
                one.askedBy().forEach(asker -> out.println("  asked by " + asker));
                print("asked   ", one.asked(), out);
                print("reserved", one.reserved(), out);
            }
            if (unreadable > 0) {
                out.println(unreadable + " lines cannot be read; run " + Remedy.named("audit verify"));
            }
        }

        private static void print(String what, Payload payload, PrintWriter out) {
            if (payload == null) {
                out.println("  " + what + " no longer stored");
                return;
            }
            out.println("  " + what + " " + payload.what());
            out.println("           bytes " + payload.signBytes());
        }
    }
}
