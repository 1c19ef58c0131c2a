package io.raftkms.signer.operator.connection;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ShownPosition;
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
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state files that tmkms may have left for the chains of a configuration. One of them may be an old copy, whose
 * mark is too low. So none is preferred: every file that exists is named, with its position.
 */
public final class TmkmsStateFiles {

    private final ConfigurationReading.Valid read;
    private final Path current;

    /** @param current the current directory */
    public TmkmsStateFiles(ConfigurationReading.Valid read, Path current) {
        this.read = read;
        this.current = current;
    }

    /**
     * What becomes of the state file of each chain. Says nothing about a chain that has neither a {@code state_file} nor a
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
        filesOf(chainId)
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

    /**
     * The files of a chain from which a takeover can take its mark. There are none if the key has signed in this home.
     *
     * @param say learns of each file that cannot be used
     */
    public List<Path> usable(String chainId, Consumer<String> say) {
        if (!FirstMarks.of(read.configuration().home()).acceptsStateFilesOf(chainId)) {
            return List.of();
        }
        List<FoundStateFile> files = filesOf(chainId).toList();
        // A file that cannot be read may be the newest, and a file at height 0 may have replaced it.
        List<FoundStateFile> unusable = files.stream()
                .filter(file -> file.at().filter(at -> at.height() > 0).isEmpty())
                .toList();
        unusable.forEach(file -> say.accept("note: " + file + ", so the takeover uses no state file"));
        if (files.isEmpty() || !unusable.isEmpty()) {
            return List.of();
        }
        read.tmkmsStates().stream()
                .filter(state ->
                        state.chainId().equals(chainId) && !state.file().isAbsolute())
                .forEach(state -> say.accept("warning: tmkms keeps " + state.file() + " in the directory where it was"
                        + " started. If the following file is somewhere else, it is an old copy: press Enter, and give"
                        + " the right file with --state."));
        return files.stream().map(FoundStateFile::path).toList();
    }

    /** The highest position in the files of a chain. */
    public Optional<ShownPosition> highest(String chainId) {
        return ShownPosition.highest(filesOf(chainId)
                .flatMap(file -> file.at().map(at -> ShownPosition.of(at, file.path())).stream()));
    }

    /** A file of the chain whose position is above that of an exported state file. */
    public Optional<Path> above(String chainId, byte[] export) {
        HeightRoundStep position = FoundStateFile.of(current, export).at().orElseThrow();
        return filesOf(chainId)
                .filter(file ->
                        file.at().filter(at -> at.compareTo(position) > 0).isPresent())
                .map(FoundStateFile::path)
                .findFirst();
    }

    /** The end of a sentence about a state file that is lost or doubtful. */
    public static Advice withoutStateFile(Object chainId) {
        return Advice.of(
                "take the chain over by its height: ",
                Remedy.run("chain take-over")
                        .with(chainId, "--height", Placeholder.HEIGHT)
                        .asOptional());
    }

    private Stream<FoundStateFile> filesOf(String chainId) {
        return read.tmkmsStates().stream()
                .filter(state -> state.chainId().equals(chainId))
                .flatMap(state -> found(state).stream());
    }

    private List<FoundStateFile> found(TmkmsState state) {
        List<FoundStateFile> found = new ArrayList<>();
        for (Path place : state.possiblePaths(read.configuration().home(), current)) {
            if (isOnlyGuessed(state, place)) {
                continue;
            }
            FoundStateFile.at(place)
                    .filter(_ -> found.stream().noneMatch(other -> other.is(place)))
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
        String files = found.isEmpty()
                ? "there is no "
                        + state.possiblePaths(read.configuration().home(), current).stream()
                                .map(Path::toString)
                                .collect(Collectors.joining(" and no "))
                : found.stream().map(FoundStateFile::toString).collect(Collectors.joining(", and "));
        if (!FirstMarks.of(read.configuration().home()).acceptsStateFilesOf(state.chainId())) {
            // The key may be back with tmkms, which starts at height 0 without its file.
            return Optional.of("raftkms never writes the state of tmkms: " + files + ". If raftkms has signed on "
                    + state.chainId() + " since tmkms got its state, tmkms can double-sign: see"
                    + " docs/replace-tmkms.md#go-back-to-tmkms");
        }
        return Optional.of("raftkms reads the state of tmkms once, and never writes it: " + files
                + ". When tmkms has stopped and this member runs, take the chain over:\n    "
                + Remedy.run("chain take-over")
                        .with(state.chainId())
                        .at(read.configuration().file()));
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
            } catch (FileFormatException _) {
                return new FoundStateFile(path, Optional.empty(), "is damaged");
            }
        }

        /** Whether both paths lead to the same file. */
        boolean is(Path other) {
            try {
                // The first path decides whose rights are used, and under sudo the given file has the caller's.
                return path.equals(other) || Files.isSameFile(other, path);
            } catch (IOException _) {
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
