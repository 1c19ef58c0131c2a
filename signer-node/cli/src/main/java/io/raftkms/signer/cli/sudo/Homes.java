package io.raftkms.signer.cli.sudo;

import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.RelayConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out who owns a home, without opening a file and without following a link of that user. An owner is given as one
 * of the user's files, and is empty for root. All paths are absolute.
 *
 * @param packaged the home of the packaged member; the packaged relay's home is next to it
 */
record Homes(Caller caller, Optional<Path> packaged) {
    private static final int OTHERS_ENTER = 0001;

    /** @param path a home, or a file directly in a home, which need not exist */
    Optional<Inode> ownerOf(Path path) {
        Path decisive;
        try {
            PathWalk walk =
                    PathWalk.of(path, true, (file, inode) -> isForeignLink(file, inode) || isPackaged(file, inode));
            decisive = walk.path();
            if (walk.stopped()) {
                return notRoot(decisive).or(() -> notRoot(walk.path().getParent()));
            }
        } catch (IOException _) {
            // The owner could create the missing directories before the command looks for them.
            return Optional.ofNullable(path.getParent()).flatMap(this::ownerOf);
        }
        boolean isHome = Inode.find(decisive).filter(Inode::isDirectory).isPresent();
        return notRoot(isHome ? decisive : decisive.getParent());
    }

    /** The owner of the home that contains this path, at any depth. */
    Optional<Inode> ownerAround(Path path) {
        return upwards(path)
                .filter(directory -> isPackaged(directory) || hasConfiguration(directory))
                .flatMap(home -> ownerOf(home).stream())
                .reduce((_, outer) -> outer);
    }

    /** The user who owns all of these directories and can reach them. */
    Optional<Inode> commonOwner(List<Path> directories) {
        return ownerOf(directories.getFirst())
                .filter(owner -> directories.stream()
                        .allMatch(directory -> ownerOf(directory)
                                        .filter(other -> other.uid() == owner.uid())
                                        .isPresent()
                                && reaches(owner.uid(), directory)));
    }

    static boolean hasConfiguration(Path directory) {
        return Stream.concat(ConfigurationLocation.NAMES.stream(), Stream.of(RelayConfiguration.FILE_NAME))
                .anyMatch(name -> Inode.find(directory.resolve(name)).isPresent());
    }

    private static boolean reaches(int uid, Path directory) {
        return upwards(directory)
                .flatMap(step -> Inode.find(step).stream())
                .allMatch(step -> step.uid() == uid || step.has(OTHERS_ENTER));
    }

    private boolean isPackaged(Path directory) {
        return packaged.filter(home -> directory.equals(home) || directory.equals(Path.of(home + "-relay")))
                .isPresent();
    }

    private boolean isPackaged(Path file, Inode inode) {
        return inode.uid() != Account.ROOT && isPackaged(file);
    }

    /** The owner of a link, or of the link's directory, chooses where it leads. */
    private boolean isForeignLink(Path file, Inode inode) {
        return inode.isSymbolicLink()
                && Stream.concat(Stream.of(inode), Inode.find(file.getParent()).stream())
                        .anyMatch(chooser -> chooser.uid() != Account.ROOT && chooser.uid() != caller.uid());
    }

    private static Optional<Inode> notRoot(Path file) {
        return Inode.find(file).filter(inode -> inode.uid() != Account.ROOT);
    }

    private static Stream<Path> upwards(Path path) {
        return Stream.iterate(path, step -> step != null, Path::getParent);
    }
}
