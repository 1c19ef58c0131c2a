package io.raftkms.consensus.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Preserves file ownership when running as root. Root may run a command or a member in a home directory that belongs to
 * the service user. If root owned the new files, the service could not read them, and the member would fail to start.
 */
public final class FileOwner {
    private static final int ROOT = 0;

    private FileOwner() {}

    /**
     * Changes the owner of a file that root has just created to the owner of its directory. Does nothing if the file is
     * not owned by root, if the directory is owned by root, or if root may not change ownership, as in some containers.
     */
    public static void copyFromDirectory(Path created) {
        try {
            Path directory = created.toAbsolutePath().getParent();
            int owner = id(directory, "unix:uid");
            if (owner != ROOT && id(created, "unix:uid") == ROOT) {
                Files.setAttribute(created, "unix:gid", id(directory, "unix:gid"), LinkOption.NOFOLLOW_LINKS);
                Files.setAttribute(created, "unix:uid", owner, LinkOption.NOFOLLOW_LINKS);
            }
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException _) {
            return; // the file is valid regardless of its owner
        }
    }

    /**
     * Applies {@link #copyFromDirectory} to a directory and everything in it. Use this for files that other code
     * creates.
     */
    public static void copyFromDirectoryRecursively(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.forEach(FileOwner::copyFromDirectory);
        }
    }

    private static int id(Path file, String attribute) throws IOException {
        return (Integer) Files.getAttribute(file, attribute, LinkOption.NOFOLLOW_LINKS);
    }
}
