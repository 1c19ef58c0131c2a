package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ImportedState;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.service.origin.FirstMarks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The files that {@code state import} was given, and which of them counts. Each cosigner of Horcrux keeps two files for
 * a chain, and any of them can be the highest: a cosigner that was down, or was not asked, has not seen the last
 * signatures.
 */
final class GivenStateFiles {
    /** A file, as it was read. */
    static final class Given {
        private final Path path;
        private final byte[] content;

        private Given(Path path) {
            this.path = path;
            this.content = read(path);
        }

        Path path() {
            return path;
        }

        byte[] content() {
            return content.clone();
        }

        private StateFile state() {
            try {
                return StateFile.parse(content);
            } catch (FileFormatException e) {
                // It may have been the highest, so the others do not replace it.
                throw new CommandException(MessageCode.STATE_FILE_DAMAGED, path + ": " + e.getMessage());
            }
        }

        HeightRoundStep at() {
            return state().at();
        }
    }

    private static final int MAX_FILE = FileKind.STATE.maxBytes();

    private final List<Given> files;

    /** @throws CommandException if a file cannot be read */
    GivenStateFiles(List<Path> paths) {
        this.files = paths.stream().distinct().map(Given::new).toList();
    }

    /**
     * A file with the highest position. A single file is not parsed here: the member does that.
     *
     * @throws CommandException if one of several files is damaged
     */
    Given highest() {
        return Collections.max(files, Comparator.comparing(Given::at));
    }

    /** Whether the member's check of one file's content is not enough: for Horcrux, the file's name counts too. */
    boolean needsKey() {
        return files.size() > 1 || isOfHorcrux(files.get(0));
    }

    /**
     * As {@link #highest()}, once the key is known. Among equals it takes one that proves its last signature, which can
     * then be repeated.
     *
     * @throws CommandException if a file is of another key or chain: the right one is then missing
     */
    Given highest(String chainId, ConsensusPublicKey key) {
        boolean proven = provesKey(chainId, key);
        for (Given file : files) {
            Optional<String> foreign = whyForeign(file, chainId, key, proven);
            if (foreign.isPresent()) {
                throw new CommandException(
                        MessageCode.IMPORT_FOREIGN, file.path + " does not belong to this key: " + foreign.get());
            }
        }
        return Collections.max(
                files,
                Comparator.comparing(Given::at)
                        .thenComparing(file ->
                                ImportedState.of(file.state(), chainId, key) instanceof ImportedState.Reusable));
    }

    private static Optional<String> whyForeign(Given file, String chainId, ConsensusPublicKey key, boolean proven) {
        if (ImportedState.of(file.state(), chainId, key) instanceof ImportedState.Foreign foreign) {
            return Optional.of(foreign.why());
        }
        return file.state() instanceof StateFile.HorcruxStateFile horcrux
                ? horcrux.whyForeign(file.path.getFileName().toString(), key, proven)
                : Optional.empty();
    }

    /** The position of each file, a line each; nothing for a single file. */
    List<String> positions() {
        return files.size() == 1
                ? List.of()
                : files.stream().map(file -> file.path + " says " + file.at()).toList();
    }

    /** A warning if the files cannot be those of all cosigners of Horcrux, which are at least two with two files each. */
    Optional<String> incomplete() {
        return files.size() < 4 && files.stream().anyMatch(GivenStateFiles::isOfHorcrux)
                ? Optional.of("another Horcrux state file may contain a higher position. Stop all cosigners, and"
                        + " give both state files of each cosigner. The highest position is imported")
                : Optional.empty();
    }

    /** A warning if the files are those of Horcrux, and none has a signature by the key. */
    Optional<String> unproven(String chainId, ConsensusPublicKey key) {
        return files.stream().anyMatch(GivenStateFiles::isOfHorcrux) && !provesKey(chainId, key)
                ? Optional.of("none of these files contains a signature by this key, so they may belong"
                        + " to a different validator. Also give the files named"
                        + " CHAIN_priv_validator_state.json")
                : Optional.empty();
    }

    private boolean provesKey(String chainId, ConsensusPublicKey key) {
        return files.stream()
                .anyMatch(file -> ImportedState.of(file.state(), chainId, key) instanceof ImportedState.Reusable);
    }

    private static boolean isOfHorcrux(Given file) {
        try {
            return StateFile.parse(file.content) instanceof StateFile.HorcruxStateFile;
        } catch (FileFormatException e) {
            return false;
        }
    }

    private static byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_FILE + 1);
            if (content.length > MAX_FILE) {
                throw new CommandException(
                        MessageCode.STATE_FILE_DAMAGED, file + " is larger than " + MAX_FILE + " bytes");
            }
            return content;
        } catch (NoSuchFileException e) {
            throw new CommandException(
                    MessageCode.FILE_MISSING,
                    file + " does not exist",
                    "check the path; if the file no longer exists, run: " + FirstMarks.WITHOUT_STATE_FILE);
        } catch (IOException e) {
            throw new CommandException(MessageCode.FILE_UNREADABLE, file + ": " + Text.reason(e), e);
        }
    }
}
