package io.raftkms.signer.cli.sudo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Tells the caller that another user has power over the place of a new key. All paths are absolute. */
@NullMarked
record KeyWarnings(Caller caller) {
    /**
     * Empty if root or the caller owns the directory that receives the key. If the path is itself a directory, its parent
     * counts too, because commands prepare a directory next to its final place.
     */
    Optional<String> foreignDirectory(Path key) {
        return Stream.iterate(key, step -> step != null, Path::getParent)
                .filter(Files::isDirectory)
                .limit(Files.isDirectory(key) ? 2 : 1)
                .flatMap(directory -> foreignOwner(directory)
                        .map(user -> "warning: " + directory + " belongs to user " + user
                                + ", who can delete or replace files in it. Keys written to " + key
                                + " belong to you. If that user needs them, use chown.")
                        .stream())
                .findFirst();
    }

    /** For a path that root does not touch, so that the command writes it as the owner of the home. */
    Optional<String> writtenBy(int owner, Path key) {
        return owner == caller.uid()
                ? Optional.empty()
                : Optional.of(
                        "warning: the owner of the home (user " + Integer.toUnsignedString(owner)
                                + ") can change a directory on the way to " + key
                                + ", so keys written there belong to that user. To keep them to yourself, use your own directory.");
    }

    private Optional<String> foreignOwner(Path directory) {
        try {
            int uid = Inode.of(directory.toRealPath()).uid();
            return uid == Account.ROOT || uid == caller.uid()
                    ? Optional.empty()
                    : Optional.of(Files.getOwner(directory).getName());
        } catch (IOException reportedByTheCommand) {
            return Optional.empty();
        }
    }
}
