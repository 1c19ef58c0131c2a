package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.FileOwner;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Creates a home in the directory where the member will run. That directory can be a mount point, a symbolic link or a
/// child of a directory that the user cannot write to, so it is filled from within and never replaced.
///
/// What an interruption leaves, and what the next attempt does:
///
/// | in the directory         | meaning                                               | next attempt                  |
/// |--------------------------|-------------------------------------------------------|-------------------------------|
/// | `.join-draft`            | the files are incomplete                              | deletes the draft, and begins |
/// |                          |                                                       |   again                       |
/// | `.join-ready` with files | the files are complete, but not all are in place      | moves the others              |
/// | an empty `.join-ready`   | the home is complete, but was not reported or started | does that                     |
///
/// raftkms.toml moves last, so no member starts from a part of a home. Nothing outside the draft is ever deleted or
/// overwritten.
public final class HomeInPlace implements AutoCloseable {
    static final String PREFIX = ".join-";
    static final String DRAFT = PREFIX + "draft";
    static final String READY = PREFIX + "ready";
    private static final String LOCK = PREFIX + "lock";

    /** Is in the root of many empty file systems. */
    private static final String LOST_AND_FOUND = "lost+found";

    private final Path home;
    private final List<Path> created;
    private final FileChannel lock;

    private HomeInPlace(Path home, List<Path> created, FileChannel lock) {
        this.home = home;
        this.created = created;
        this.lock = lock;
    }

    /**
     * Reserves the directory, and creates it if necessary.
     *
     * @throws FileAlreadyExistsException if it has other files than those of an interrupted attempt
     */
    public static HomeInPlace open(Path home) throws IOException {
        requireUnused(home);
        List<Path> missing = new ArrayList<>();
        for (Path directory = home; !Files.exists(directory); directory = directory.getParent()) {
            missing.add(directory);
        }
        if (!missing.isEmpty()) {
            // The home's owner must be able to pass through the parents.
            Files.createDirectories(home.getParent());
            NewFiles.createDirectory(home);
        }
        Path real = home.toRealPath();
        FileChannel lock = FileChannel.open(
                real.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        if (!takes(lock)) {
            lock.close();
            throw new CommandException(
                    MessageCode.DATA_DIRECTORY_IN_USE,
                    "another command is creating a home in " + home,
                    "wait until that command has finished.");
        }
        HomeInPlace place = new HomeInPlace(real, missing, lock);
        try {
            requireUnused(home);
            NewFiles.deleteTree(real.resolve(DRAFT));
            return place;
        } catch (IOException e) {
            place.close();
            throw e;
        }
    }

    private static boolean takes(FileChannel lock) throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    private static void requireUnused(Path home) throws IOException {
        if (!Files.exists(home, LinkOption.NOFOLLOW_LINKS) || isReady(home)) {
            return;
        }
        if (!Files.isDirectory(home)
                || !entries(home).stream()
                        .allMatch(entry -> List.of(DRAFT, LOCK, LOST_AND_FOUND)
                                .contains(entry.getFileName().toString()))) {
            throw new FileAlreadyExistsException(home.toString());
        }
    }

    private static boolean isReady(Path home) {
        return Files.isDirectory(home.resolve(READY), LinkOption.NOFOLLOW_LINKS);
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /** Whether an earlier attempt has written all files. Call {@link #publish} without a draft then. */
    public boolean wasInterrupted() {
        return isReady(home);
    }

    /**
     * Creates the directory if necessary. If root owns it, gives it to a user and to the group of the same name,
     * provided that they exist.
     *
     * @throws FileAlreadyExistsException as {@link #open} does
     */
    public static void giveTo(String user, Path home) throws IOException {
        requireUnused(home);
        if (!Files.exists(home)) {
            NewFiles.createDirectory(home);
        }
        if (isReady(home) || !Files.getAttribute(home, "unix:uid").equals(0)) {
            return;
        }
        UserPrincipalLookupService names = home.getFileSystem().getUserPrincipalLookupService();
        PosixFileAttributeView view = Files.getFileAttributeView(home, PosixFileAttributeView.class);
        try {
            view.setGroup(names.lookupPrincipalByGroupName(user));
            view.setOwner(names.lookupPrincipalByName(user));
        } catch (UserPrincipalNotFoundException _) {
            return; // root keeps the home, and runs the member
        }
    }

    /** Creates the directory to write to. */
    public Path draft() throws IOException {
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwx------"));
        NewFiles.createDirectory(home.resolve(DRAFT));
        return home.resolve(DRAFT);
    }

    /** Moves the files into place. They get the owner of the directory. */
    public void publish() throws IOException {
        Path ready = home.resolve(READY);
        if (!wasInterrupted()) {
            Path draft = home.resolve(DRAFT);
            FileOwner.copyFromDirectoryRecursively(draft);
            try (Stream<Path> all = Files.walk(draft)) {
                for (Path directory : all.filter(Files::isDirectory).toList()) {
                    DurableFiles.forceDirectory(directory);
                }
            }
            Files.move(draft, ready, StandardCopyOption.ATOMIC_MOVE);
        }
        List<Path> entries = entries(ready).stream()
                .sorted(Comparator.comparing(entry -> entry.endsWith(HomeLayout.CONFIGURATION)))
                .toList();
        for (Path entry : entries) {
            DurableFiles.forceDirectory(home);
            Files.move(entry, home.resolve(entry.getFileName()));
        }
        DurableFiles.forceDirectory(home);
        for (Path directory : created) {
            DurableFiles.forceDirectory(directory.getParent());
        }
    }

    /** From now on, the directory is an ordinary home, which {@link #open} refuses. */
    public void finish() throws IOException {
        Files.delete(home.resolve(READY));
        DurableFiles.forceDirectory(home);
    }

    /** Deletes an unpublished draft, and the directories that were created for it. */
    @Override
    public void close() throws IOException {
        try (lock) {
            NewFiles.deleteTree(home.resolve(DRAFT));
            Files.deleteIfExists(home.resolve(LOCK));
            for (Path directory : created) {
                if (entries(directory).isEmpty()) {
                    Files.delete(directory);
                }
            }
        }
    }
}
