package io.raftkms.signer.daemon.keys;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes a file that has a secret, by deleting or replacing it. */
public final class KeyFileRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(KeyFileRemoval.class);

    private KeyFileRemoval() {}

    /** The name under which an encrypted copy is checked. No inventory lists it. */
    public static Path draftOf(Path file) {
        return file.resolveSibling(".encrypted-" + file.getFileName());
    }

    /** Deletes the copies that an interrupted push, resharing or encryption has left beside a file. */
    static void deleteDrafts(Path file) throws IOException {
        delete(draftOf(file));
        delete(file.resolveSibling(".new-" + file.getFileName()));
    }

    /** Deletes a file durably, if it exists. Does not follow a symbolic link. */
    static void delete(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            remove(file, Optional.empty());
        }
    }

    /** Gives the draft the name of the file, atomically and durably. */
    static void replaceWithDraft(Path file) throws IOException {
        remove(file, Optional.of(draftOf(file)));
    }

    /** The old content is overwritten only when no crash can bring its name back. */
    private static void remove(Path file, Optional<Path> successor) throws IOException {
        try (RandomAccessFile old = mayOverwrite(file) ? new RandomAccessFile(file.toFile(), "rw") : null) {
            if (successor.isPresent()) {
                Files.move(successor.get(), file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.delete(file);
            }
            DurableFiles.forceDirectory(file.getParent());
            if (old != null) {
                overwrite(old, file);
            }
        }
    }

    /** A second hard link may be the operator's backup. */
    private static boolean mayOverwrite(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && Files.isWritable(file)
                && Files.getAttribute(file, "unix:nlink").equals(1);
    }

    private static void overwrite(RandomAccessFile old, Path file) {
        try {
            old.write(new byte[(int) Math.min(old.length(), FileKind.KEY_SHARE.maxBytes())]);
            old.getFD().sync();
        } catch (IOException e) {
            LOG.warn("the former content of {} cannot be overwritten: {}", file, PlainCause.of(e));
        }
    }

    /** Resolves links if the file exists. */
    static Path real(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException _) {
            return file;
        }
    }

    /** Whether a link to a node authenticates with this file, so that a start needs it unencrypted. */
    static boolean isIdentity(Path file, Configuration configuration) {
        return configuration.validators().stream()
                .map(ValidatorSettings::secretKey)
                .anyMatch(identity -> identity != null && real(identity).equals(real(file)));
    }
}
