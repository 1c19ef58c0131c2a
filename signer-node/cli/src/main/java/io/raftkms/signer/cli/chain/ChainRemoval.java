package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.TerminalQuestion;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.ExportRequest;
import io.raftkms.signer.service.api.KeyReport;
import io.raftkms.signer.service.api.LedgerReport;
import io.raftkms.signer.service.api.SealReport;
import io.raftkms.signer.service.api.SealRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.export.ExportFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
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
     */
    record Removed(String chainId, LedgerReport.Mark mark, String file, boolean already, boolean dryRun) {
        void print(PrintWriter out) {
            if (dryRun) {
                out.println(
                        already
                                ? chainId + " is already removed"
                                : "would remove " + chainId
                                        + (mark == null ? "" : ", seal its key, and write its final state"));
                return;
            }
            out.println((already ? "already removed: " : "removed ") + chainId + "; no key file was deleted");
            if (mark != null) {
                out.println(
                        "the key is sealed at " + Text.mark(mark) + ": it can no longer sign on " + chainId + " here");
            }
            if (file != null) {
                out.println("final state: " + file);
                out.println("Give this file to the next signer before you give that signer the key. If that signer"
                        + " starts with an outdated state file, it can double-sign.");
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

    /** Checks where the state will be written, and asks before a key that can sign is sealed. */
    void confirm(Environment environment, ChainDefinition chain, Optional<KeyReport> key, boolean dryRun) {
        if (key.isEmpty() || chain.removed()) {
            return;
        }
        Path file = file(environment, chain, key.get().mark());
        if (file.getParent() == null || !Files.isDirectory(file.getParent()) || !Files.isWritable(file.getParent())) {
            throw new CommandException(
                    MessageCode.EXPORT_NOT_WRITTEN,
                    "the final state cannot be written to " + file + "; nothing was changed",
                    "Give --out with a file in a directory that this user can write to.");
        }
        if (KeyHolders.isSealed(key.get())) {
            return;
        }
        if (out != null && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw exists(file);
        }
        if (!yes && !dryRun) {
            TerminalQuestion question = new TerminalQuestion(MessageCode.EXPORT_NOT_CONFIRMED, "--yes");
            question.console()
                    .printf("This seals the key of %s: the cluster stops signing for that chain.%n", chain.id());
            question.require(chain.id(), "Type the chain id to continue: ", "the chain id");
        }
    }

    /**
     * @param key as the asked member has it; the leader decides whether there is something to seal
     * @param line the command line for another member's configuration file
     */
    Removed run(
            Environment environment,
            ChainClient cluster,
            ChainDefinition chain,
            Optional<KeyReport> key,
            boolean dryRun,
            UnaryOperator<String> line,
            Consumer<String> say) {
        boolean stopped = key.stream().allMatch(KeyHolders::isSealed);
        if (dryRun || (chain.removed() && stopped)) {
            return new Removed(
                    chain.id(), key.map(KeyReport::mark).orElse(null), null, chain.removed() && stopped, dryRun);
        }
        MemberConnection connection = cluster.connection();
        SealReport sealed = connection.onLeader(AdminRoute.SEAL, new SealRequest(chain.id(), chain.publicKey()), line);
        Path file = null;
        if (sealed.mark() != null && !sealed.transferable()) {
            say.accept("warning: no state file is written, because chain " + chain.id()
                    + " has not confirmed the mark: the key may have signed above it. The next signer needs the state"
                    + " file of the signer that used the key before this cluster did.");
        } else if (sealed.mark() != null) {
            if (key.filter(KeyHolders::isSealed).isPresent()) {
                say.accept("warning: the key was already sealed. If another signer has used it since, the state file is"
                        + " outdated and must not be used.");
            }
            file = file(environment, chain, sealed.mark());
            write(file, export(connection, chain));
        }
        cluster.define(chain, chain.withRemoved(true));
        return new Removed(chain.id(), sealed.mark(), file == null ? null : file.toString(), false, false);
    }

    /** The same options as command line arguments. */
    String arguments() {
        return (out == null ? "" : " --out " + Text.shellWord(out)) + " --format " + format + (yes ? " --yes" : "");
    }

    private byte[] export(MemberConnection connection, ChainDefinition chain) {
        try {
            return connection
                    .call(AdminRoute.EXPORT, new ExportRequest(chain.id(), chain.publicKey(), format, true))
                    .content();
        } catch (CommandException failed) {
            if (failed.failures().get(0).code() != MessageCode.EXPORT_NO_SIGNATURE) {
                throw failed;
            }
            throw new CommandException(
                    MessageCode.EXPORT_NO_SIGNATURE,
                    "the key of " + chain.id() + " is sealed, but cannot repeat its last signature for the state file",
                    "Make the key usable and repeat the command, or add --format tmkms, which needs no signature.");
        }
    }

    private Path file(Environment environment, ChainDefinition chain, LedgerReport.Mark mark) {
        String name = chain.id() + "-" + chain.publicKey().substring(0, 8) + "-height-" + mark.height() + "-final-"
                + format + ".json";
        return environment.path(out == null ? Path.of(name) : out);
    }

    /** The file appears with its whole content or not at all, so an interrupted run leaves no damaged state. */
    private static void write(Path file, byte[] content) {
        try {
            if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                Path staged = file.resolveSibling("." + file.getFileName() + ".new");
                Files.deleteIfExists(staged);
                DurableFiles.create(staged, content);
                Files.move(staged, file);
                DurableFiles.forceDirectory(file.getParent());
            } else if (!saysTheSame(file, content)) {
                throw exists(file);
            }
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.EXPORT_NOT_WRITTEN,
                    file + ": " + Text.reason(e) + "; the key is sealed. Run the same command again to write the file",
                    e);
        }
    }

    /** Shares make a new signature each time, so two exports of one seal can differ in that. */
    private static boolean saysTheSame(Path file, byte[] content) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            StateFile written = StateFile.parse(in.readNBytes(FileKind.STATE.maxBytes()));
            StateFile now = StateFile.parse(content);
            return written.equals(now)
                    || (now.last().isPresent()
                            && now.last()
                                    .map(one -> one.signBytes())
                                    .equals(written.last().map(one -> one.signBytes())));
        } catch (FileFormatException another) {
            return false;
        }
    }

    private static CommandException exists(Path file) {
        return new CommandException(
                MessageCode.FILE_EXISTS,
                file + " already exists and will not be overwritten",
                "Choose a different file with --out.");
    }
}
