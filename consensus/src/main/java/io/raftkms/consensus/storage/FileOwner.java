package io.raftkms.consensus.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Leaves to other users what is theirs. Root may run a command, or a member, on the home of the user whose service
 * runs there otherwise. If root owned the new files, the service could not read them, and the member would not
 * start again.
 */
public final class FileOwner {
    private static final int ROOT = 0;

    private FileOwner() {}

    /**
     * Gives a file that root has just made to the owner of its directory. Does nothing for other users, in
     * directories of root, and where root must not change owners, as in some containers.
     */
    public static void copyFromDirectory(Path created) {
        try {
            Path directory = created.toAbsolutePath().getParent();
            int owner = id(directory, "unix:uid");
            if (owner != ROOT && id(created, "unix:uid") == ROOT) {
                Files.setAttribute(created, "unix:gid", id(directory, "unix:gid"), LinkOption.NOFOLLOW_LINKS);
                Files.setAttribute(created, "unix:uid", owner, LinkOption.NOFOLLOW_LINKS);
            }
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException stays) {
            return; // the file is good, whoever owns it
        }
    }

    /** The same for all files in a directory, for those that other code makes, and for the directory itself. */
    public static void copyFromDirectoryRecursively(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.forEach(FileOwner::copyFromDirectory);
        }
    }

    private static int id(Path file, String attribute) throws IOException {
        return (Integer) Files.getAttribute(file, attribute, LinkOption.NOFOLLOW_LINKS);
    }
}
