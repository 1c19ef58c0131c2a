package io.raftkms.signer.cli.sudo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Tells the caller that another user has power over the place of a new key. All paths are absolute. */
@NullMarked
record KeyWarnings(Caller caller) {
    /** Empty if root or the caller owns every directory and link on the way to the key. */
    Optional<String> foreignDirectory(Path key) {
        try {
            PathWalk walk = PathWalk.of(key, true, (_, inode) -> isForeignStep(inode));
            return walk.stopped()
                    ? Optional.of("warning: " + walk.path() + " belongs to user "
                            + Files.getOwner(walk.path(), LinkOption.NOFOLLOW_LINKS)
                                    .getName()
                            + ", who can delete or replace files in it. Keys written to " + key
                            + " belong to you. If that user needs them, use chown.")
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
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

    private boolean isForeignStep(Inode inode) {
        return (inode.isDirectory() || inode.isSymbolicLink())
                && inode.uid() != Account.ROOT
                && inode.uid() != caller.uid();
    }
}
