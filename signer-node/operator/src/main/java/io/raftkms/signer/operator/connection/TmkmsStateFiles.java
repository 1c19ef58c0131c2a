package io.raftkms.signer.operator.connection;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.config.ChainSettings.TmkmsState;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.ConfigurationReading.Notice;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The state files that tmkms may have left for the chains of a configuration. One of them may be an old copy, whose
 * mark is too low. So none is preferred: every file that exists is named, with its position.
 */
public final class TmkmsStateFiles {
    private static final String TO_BE_FOUND = "STATE-FILE";

    private final ConfigurationReading.Valid read;
    private final Path current;

    /** @param current the current directory */
    public TmkmsStateFiles(ConfigurationReading.Valid read, Path current) {
        this.read = read;
        this.current = current;
    }

    /**
     * How to import the state of each chain. Says nothing about a chain that has neither a {@code state_file} nor a
     * file where tmkms would keep it.
     */
    public List<Notice> notices() {
        return read.tmkmsStates().stream()
                .flatMap(state -> text(state, found(state)).map(text -> new Notice(state.spot(), text)).stream())
                .toList();
    }

    /**
     * Refuses a state file if another file of its chain lies where tmkms keeps it, and that file has a higher position
     * or an unreadable one.
     *
     * @throws CommandException {@code IMPORT_REFUSED}, naming both files
     */
    public void requireNewest(String chainId, Path given, byte[] content) {
        FoundStateFile file = FoundStateFile.of(given, content);
        if (file.at().isEmpty()) {
            return; // refused later, for its content
        }
        HeightRoundStep at = file.at().get();
        read.tmkmsStates().stream()
                .filter(state -> state.chainId().equals(chainId))
                .flatMap(state -> found(state).stream())
                .filter(other -> !other.is(given))
                .filter(other ->
                        other.at().map(position -> position.compareTo(at) > 0).orElse(true))
                .findFirst()
                .ifPresent(other -> {
                    throw new CommandException(
                            MessageCode.IMPORT_REFUSED,
                            file + ", but " + other + ". According to this configuration, the second file is where"
                                    + " tmkms keeps the state of " + chainId,
                            Advice.of(
                                    "import the file that the old signer wrote last. If you are not certain which file that is, ",
                                    withoutStateFile(chainId)));
                });
    }

    /** The end of a sentence about a state file that is lost or doubtful. */
    public static Advice withoutStateFile(Object chainId) {
        return Advice.of(
                "let RPC find the mark. Add --rpc if the chain has no RPC address: ",
                Remedy.run("chain take-over").with(chainId).asOptional());
    }

    private List<FoundStateFile> found(TmkmsState state) {
        List<FoundStateFile> found = new ArrayList<>();
        for (Path place : state.possiblePaths(read.configuration().home(), current)) {
            if (isOnlyGuessed(state, place)) {
                continue;
            }
            FoundStateFile.at(place)
                    .filter(file -> found.stream().noneMatch(other -> other.is(place)))
                    .ifPresent(found::add);
        }
        return found;
    }

    /**
     * True if nothing says that the file exists: the configuration does not name it, and this user may not search the
     * directory. That is the current one, since the configuration was read from the other.
     */
    private static boolean isOnlyGuessed(TmkmsState state, Path place) {
        return !state.named() && !Files.isExecutable(place.getParent());
    }

    private Optional<String> text(TmkmsState state, List<FoundStateFile> found) {
        if (!state.named() && found.isEmpty()) {
            return Optional.empty();
        }
        if (!FirstMarks.of(read.configuration().home()).acceptsStateFilesOf(state.chainId())) {
            return Optional.of("the state of " + state.chainId() + " in " + state.file()
                    + " is outdated, because the key has signed since then. Never import it. "
                    + (state.named() ? "Remove state_file from [[chain]]" : "Delete the file"));
        }
        String begin = state.named()
                ? "raftkms does not use state_file in [[chain]]"
                : "[[chain]] has no state_file, so tmkms keeps its state in " + state.file();
        String end = state.named() ? "then remove state_file from [[chain]]" : "then move the file away";
        return Optional.of(begin + where(state, found) + "\n    "
                + Remedy.run("state import")
                        .at(read.configuration().file())
                        .chain(state.chainId())
                        .with(file(state, found))
                + "\n" + end);
    }

    private static String file(TmkmsState state, List<FoundStateFile> found) {
        if (state.file().isAbsolute()) {
            return state.file().toString();
        }
        return found.size() == 1 ? found.get(0).path().toString() : TO_BE_FOUND;
    }

    private String where(TmkmsState state, List<FoundStateFile> found) {
        String takeOver = "If you have not imported the old signer's state yet, stop that signer and run";
        String files = found.stream()
                .map(file -> "\n    " + file.path() + ", which " + file.says())
                .collect(Collectors.joining());
        if (state.file().isAbsolute()) {
            return (found.isEmpty() ? "" : "; " + found.get(0)) + ". " + takeOver;
        }
        String startedIn = "tmkms keeps " + state.file() + " in the directory where it was started";
        return switch (found.size()) {
            case 0 ->
                ". " + startedIn + "; there is no "
                        + state.possiblePaths(read.configuration().home(), current).stream()
                                .map(Path::toString)
                                .collect(Collectors.joining(" and no "))
                        + ".\n" + takeOver + ", with that file in place of " + TO_BE_FOUND + ",";
            case 1 ->
                "; found this state file:" + files + "\n" + startedIn
                        + ". If the validator has signed above the position in this file, the file is an old copy."
                        + " In that case, use the file in the directory where tmkms was started.\n" + takeOver;
            default ->
                "; found these state files:" + files + "\n" + startedIn
                        + ". Use only the file that tmkms wrote last. With an older file, the key can"
                        + " double-sign.\n" + takeOver + ", with the correct file in place of " + TO_BE_FOUND + ",";
        };
    }

    /**
     * A signer's state file that was found on disk.
     *
     * @param at the position in the file; empty if it cannot be determined
     * @param says the position in words, or why it cannot be determined: the end of a sentence about the file
     */
    record FoundStateFile(Path path, Optional<HeightRoundStep> at, String says) {
        /** Looks for a file at a path; empty if there is none. A file that cannot be examined counts as found. */
        static Optional<FoundStateFile> at(Path path) {
            if (Files.notExists(path)) {
                return Optional.empty();
            }
            if (Files.exists(path) && !Files.isRegularFile(path)) {
                return Optional.of(new FoundStateFile(path, Optional.empty(), "is not a regular file"));
            }
            try (InputStream in = Files.newInputStream(path)) {
                return Optional.of(of(path, in.readNBytes(FileKind.STATE.maxBytes() + 1)));
            } catch (IOException e) {
                return Optional.of(new FoundStateFile(path, Optional.empty(), "cannot be read: " + Text.reason(e)));
            }
        }

        /** From a file that was read already. */
        static FoundStateFile of(Path path, byte[] content) {
            try {
                HeightRoundStep at = StateFile.parse(content).at();
                String says = at.height() == 0 ? "says that nothing was signed" : "says " + at;
                return new FoundStateFile(path, Optional.of(at), says);
            } catch (FileFormatException e) {
                return new FoundStateFile(path, Optional.empty(), "is damaged");
            }
        }

        /** Whether both paths lead to the same file. */
        boolean is(Path other) {
            try {
                // The first path decides whose rights are used, and under sudo the given file has the caller's.
                return path.equals(other) || Files.isSameFile(other, path);
            } catch (IOException e) {
                return false;
            }
        }

        /** As {@code /home/kms/state.json says 12/0/precommit}. */
        @Override
        public String toString() {
            return path + " " + says;
        }
    }
}
