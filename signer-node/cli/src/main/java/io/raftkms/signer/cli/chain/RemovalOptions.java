package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.operator.chain.ChainRemoval;
import io.raftkms.signer.operator.chain.CommandRun;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code chain remove} and {@code chain rename} for sealing a key and writing its final state. */
@NullMarked
final class RemovalOptions {
    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the key's final signing state to this file. An existing file is never"
                    + " overwritten. By default, the file is created in the current directory, and its name"
                    + " contains the chain id and the last height.")
    private @Nullable Path out;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Write the key's final state file in this format: filepv (CometBFT's"
                    + " priv_validator_state.json), amino (gno.land's state file) or tmkms. Default: filepv.")
    private String format = ExportFormat.FILEPV.toString();

    @Option(names = "--yes", description = "Seal the key without asking.")
    private boolean yes;

    /** Refuses what is wrong with the options, before anything is sealed. */
    void check(BaseCommand command) {
        command.require(
                ExportFormat.named(format)
                        .filter(ExportFormat::readByOtherSigners)
                        .isPresent(),
                "--format must be filepv, amino or tmkms, not " + format);
    }

    boolean namesFile() {
        return out != null;
    }

    /** @param command the running command */
    ChainRemoval removal(CommandRun run, String chainId, Remedy command) {
        return new ChainRemoval(run, chainId, out, format, command, () -> {
            if (!yes) {
                TerminalQuestion question = new TerminalQuestion(MessageCode.EXPORT_NOT_CONFIRMED, "--yes");
                question.console()
                        .printf("This seals the key of %s: the cluster stops signing for that chain.%n", chainId);
                question.require(chainId, "Type the chain id to continue: ", "the chain id");
            }
        });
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
}
