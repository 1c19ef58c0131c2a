package io.raftkms.signer.program;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Ends a start whose home, data directory or key files may be on a volume that is not mounted yet.
 *
 * <p>A late volume cannot be told from a lost one, and need not be: the exit code only asks for another attempt, and no
 * attempt creates state. These checks write nothing, and passing them skips no other check. The process exits instead
 * of waiting, because a service's sandbox is set up at each start, and an operator on a terminal wants an answer.
 */
@NullMarked
final class MissingVolume {
    private MissingVolume() {}

    /** A file that is missing among other files has a wrong name or was deleted. The configuration's reader says so. */
    static void requireHome(Path configuration) {
        whyLate(configuration).ifPresent(why -> {
            throw new CommandException(MessageCode.VOLUME_MISSING, why);
        });
    }

    private static Optional<String> whyLate(Path file) {
        Path absent = Files.isSymbolicLink(file) ? file : file.getParent();
        return absent != null && Files.notExists(file) && (Files.notExists(absent) || hasNoFiles(absent))
                ? Optional.of("Cannot read " + file + ": " + describe(absent) + ".")
                : Optional.empty();
    }

    /** A directory with only a part of a member's state is damaged. The start checks refuse it for safety. */
    static void requireData(DataDirectory data) {
        Path root = data.root();
        boolean hasNoState = Stream.of(data.identity(), data.run(), data.peers(), data.watermark(), data.raft())
                .allMatch(file -> Files.notExists(file, LinkOption.NOFOLLOW_LINKS));
        if (Files.notExists(root) || (Files.isDirectory(root) && hasNoState)) {
            throw new CommandException(
                    MessageCode.VOLUME_MISSING,
                    describe(root) + ". A member never starts without its data. Nothing was changed.");
        }
    }

    /** For a start that lacks a key file. As in {@link #requireHome}, a file that is missing among others is not late. */
    static void requireKeyFiles(Configuration configuration) {
        List<Path> files = new ArrayList<>();
        configuration.keyFiles().forEach(key -> {
            files.add(key.path());
            key.passphraseFile().ifPresent(files::add);
        });
        configuration.shareFiles().forEach(share -> {
            files.add(share.path());
            share.passphraseFile().ifPresent(files::add);
        });
        configuration.validators().stream()
                .filter(node -> node.address() instanceof ValidatorAddress.Tcp)
                .forEach(node -> files.add(node.secretKey()));
        for (Path file : files) {
            Optional<String> why = whyLate(file);
            if (why.isPresent()) {
                throw new CommandException(
                        MessageCode.VOLUME_MISSING,
                        why.get(),
                        "If the file is on a volume that is not mounted, mount it. A service then starts by itself."
                                + " Otherwise correct the path in " + configuration.file() + ", or create the file.");
            }
        }
    }

    /** A mount point can have lost+found, hidden files, and the mount points of other volumes. */
    private static boolean hasNoFiles(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.allMatch(entry -> entry.endsWith("lost+found")
                    || entry.getFileName().toString().startsWith(".")
                    || (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && hasNoFiles(entry)));
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }

    private static String describe(Path path) {
        if (Files.exists(path)) {
            return path + " holds no files of a member";
        }
        return path + (Files.isSymbolicLink(path) ? " is a link whose target does not exist" : " does not exist");
    }
}
