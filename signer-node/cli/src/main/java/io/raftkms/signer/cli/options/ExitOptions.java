package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that tell the cluster what other signers have signed, when a key leaves. */
public final class ExitOptions {
    @Option(
            names = "--state",
            arity = "1..*",
            paramLabel = "FILE",
            description =
                    "Give the state files of the signer that used the key before this cluster, and of the next"
                            + " signer. Stop those signers first. The command writes the highest of their positions and the cluster's.")
    private List<Path> files = List.of();

    @Option(
            names = "--accept-unconfirmed",
            description = "Export a mark that the chain has not confirmed. Use this option only if you know that"
                    + " the key has signed nothing above the mark.")
    private boolean acceptUnconfirmed;

    public boolean hasFiles() {
        return !files.isEmpty();
    }

    public boolean acceptsUnconfirmed() {
        return acceptUnconfirmed;
    }

    /**
     * Reads the files, and returns the request for a dry run.
     *
     * @throws CommandException if a file cannot be read
     */
    public ExitRequest request(Environment environment, String chainId, String publicKey, String format, String need) {
        return new ExitRequest(
                chainId,
                publicKey,
                format,
                need,
                files.stream().map(environment::path).map(ExitOptions::read).toList(),
                acceptUnconfirmed,
                true);
    }

    /** Adds the same options to a command. */
    public Remedy addTo(Remedy command) {
        return command.withIf(hasFiles(), "--state", files)
                .withIf(
                        acceptUnconfirmed && !command.arguments().contains("--accept-unconfirmed"),
                        "--accept-unconfirmed");
    }

    private static ExitRequest.File read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(FileKind.STATE.maxBytes() + 1);
            // A key file that is given by mistake must not travel to the leader.
            StateFile.parse(content);
            return new ExitRequest.File(file.getFileName().toString(), content);
        } catch (FileFormatException e) {
            throw new CommandException(MessageCode.STATE_FILE_DAMAGED, file + ": " + e.getMessage(), e);
        } catch (NoSuchFileException e) {
            throw new CommandException(MessageCode.FILE_MISSING, file + " does not exist", e);
        } catch (IOException e) {
            throw new CommandException(MessageCode.FILE_UNREADABLE, file + ": " + Text.reason(e), e);
        }
    }
}
