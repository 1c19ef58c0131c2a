package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.HandedOverMarks;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.state.ExportFile;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * Removes a chain, for {@code chain remove} and {@code chain rename}: seals its key, writes the final state, and marks the
 * definition as removed. Each step can be repeated, and a chain is never removed while its key can sign.
 */
final class ChainRemoval {
    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the key's final signing state to this file. An existing file is never"
                    + " overwritten. By default, the file is created in the current directory, and its name"
                    + " contains the chain id and the last height.")
    private Path out;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Write the key's final state file in this format: filepv (CometBFT's"
                    + " priv_validator_state.json), amino (gno.land's state file) or tmkms. Default: filepv.")
    private String format = ExportFormat.FILEPV.toString();

    @Option(names = "--yes", description = "Seal the key without asking.")
    private boolean yes;

    /**
     * @param mark where the key is sealed; null if it was never enrolled
     * @param file has the final state; null in a dry run, and if there is no state that another signer may trust
     * @param already whether the chain was removed before
     * @param state the position in the file, which is above the mark if another signer's file was; null without a state
     * @param edits what is left to change in the members' configuration files
     */
    record Removed(
            String chainId,
            LedgerReport.Mark mark,
            String file,
            boolean already,
            boolean dryRun,
            LedgerReport.Mark state,
            List<String> edits) {
        Removed with(List<String> left) {
            return new Removed(chainId, mark, file, already, dryRun, state, left);
        }

        void print(PrintWriter out) {
            if (dryRun) {
                out.println(
                        already
                                ? chainId + " is already removed"
                                : "would remove " + chainId + (mark == null ? "" : ", and seal its key"));
                if (state != null) {
                    out.println("would write its final state, which is now at " + Text.mark(state));
                }
            } else {
                out.println((already ? "already removed: " : "removed ") + chainId + "; no key file was deleted");
                if (mark != null) {
                    out.println("the key is sealed at " + Text.mark(mark) + ": it can no longer sign on " + chainId
                            + " here");
                }
            }
            if (file != null) {
                out.println("final state: " + file);
            }
        }
    }

    /** Refuses what is wrong with the options, before anything is sealed. */
    void check(BaseCommand command) {
        command.require(
                ExportFormat.named(format)
                        .filter(ExportFormat::readByOtherSigners)
                        .isPresent(),
                "--format must be filepv, amino or tmkms, not " + format);
    }

    String format() {
        return format;
    }

    boolean namesFile() {
        return out != null;
    }

    /** Checks where the state will be written, and asks before a key that can sign is sealed. */
    void confirm(Environment environment, String chainId, ExitReport planned, boolean dryRun) {
        if (planned.state() != null) {
            file(environment, chainId, planned).check(planned.already() || out == null);
        } else if (out != null && planned.mark() != null && !planned.already()) {
            // A file from some earlier day must not pass for the result.
            file(environment, chainId, planned).check(false);
        }
        if (planned.mark() != null && !planned.already() && !yes && !dryRun) {
            TerminalQuestion question = new TerminalQuestion(MessageCode.EXPORT_NOT_CONFIRMED, "--yes");
            question.console().printf("This seals the key of %s: the cluster stops signing for that chain.%n", chainId);
            question.require(chainId, "Type the chain id to continue: ", "the chain id");
        }
    }

    /**
     * @param chain empty for a chain in the members' files
     * @param command what to run on the leader if the call cannot be forwarded
     */
    Removed run(
            Environment environment,
            ChainClient cluster,
            Optional<ChainDefinition> chain,
            ExitRequest request,
            Remedy command,
            Consumer<String> say) {
        chain.ifPresent(defined -> cluster.check(defined, defined.withRemoved(true)));
        ExitReport left = cluster.connection().onLeader(AdminRoute.EXIT, request, command);
        left.warnings().forEach(warning -> say.accept("warning: " + warning));
        String written = null;
        if (left.content() != null) {
            ExportFile file = file(environment, request.chainId(), left);
            file.write(left, environment.random());
            written = file.path().toString();
        }
        chain.filter(defined -> !defined.removed())
                .ifPresent(defined -> cluster.define(defined, defined.withRemoved(true)));
        boolean already = chain.map(defined -> defined.removed() && (left.already() || left.mark() == null))
                .orElse(left.already());
        return new Removed(request.chainId(), left.mark(), written, already, request.dryRun(), left.state(), List.of());
    }

    /** Whether a repeated command has a place for the state file. */
    boolean canWrite(Environment environment) {
        return namesFile() || Files.isWritable(environment.path(Path.of(".")));
    }

    /** Adds the options about the state file to a command. */
    Remedy addFileTo(Remedy command) {
        return command.withIf(namesFile(), "--out", out)
                .withIf(!format.equals(ExportFormat.FILEPV.toString()), "--format", format);
    }

    /** Adds all options to a command. */
    Remedy addTo(Remedy command) {
        return addFileTo(command).withIf(yes, "--yes");
    }

    private ExportFile file(Environment environment, String chainId, ExitReport exit) {
        Path file = namesFile()
                ? out
                : Path.of(HandedOverMarks.stateFile(chainId, exit.publicKey().substring(0, 8)) + "-height-"
                        + exit.state().height() + "-final-" + format + ".json");
        return new ExportFile(environment.path(file), ExportFormat.named(format).orElseThrow());
    }
}
