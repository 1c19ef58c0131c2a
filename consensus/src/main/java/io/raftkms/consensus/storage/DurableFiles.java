package io.raftkms.consensus.storage;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/**
 * Writes files so that they survive a power failure: fsyncs the content first, then the directory. A reader sees either
 * the old or the new file, never a mixture. After any {@link IOException} the content of the disk is unknown.
 *
 * <p>Files are written through streams, not channels. An interrupt would close a channel in the middle of a write,
 * which would look like a disk failure even though the thread was only asked to stop.
 */
public final class DurableFiles {
    /** A prefix and not a suffix, because Ratis would read {@code log_inprogress_7.anything} as a segment. */
    private static final String TEMPORARY_PREFIX = ".new-";

    private static final FileAttribute<?> PRIVATE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /** File systems that are images: they cannot be written, and Linux rejects an fsync on them. */
    private static final Set<String> IMAGES = Set.of("squashfs", "erofs", "iso9660", "cramfs", "romfs");

    private DurableFiles() {}

    public static void replace(Path file, byte[] content) throws IOException {
        replaceUnforced(file, content);
        forceDirectory(file.toAbsolutePath().getParent());
    }

    /**
     * Like {@link #replace}, but a power failure can bring the old file back until {@link #forceDirectory} is called.
     * This lets several files share one fsync of the directory.
     */
    public static void replaceUnforced(Path file, byte[] content) throws IOException {
        Path temporary = temporary(file);
        Files.deleteIfExists(temporary);
        writeNew(temporary, content);
        Files.move(temporary, file, ATOMIC_MOVE, REPLACE_EXISTING);
    }

    /**
     * Creates a file that must not exist yet.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists; it is left unchanged
     */
    public static void create(Path file, byte[] content) throws IOException {
        writeNew(file, content);
        forceDirectory(file.getParent());
    }

    /** Creates an empty file for its owner only. Neither the file nor its name is durable yet. */
    public static void createPrivate(Path file) throws IOException {
        Files.createFile(file, PRIVATE);
        FileOwner.copyFromDirectory(file);
    }

    /**
     * A path of another file system, such as a caller's file under sudo, has no stream that can fsync. It is opened only
     * once, because the owner of its directory could put another file in its place and receive the content.
     */
    private static void writeNew(Path file, byte[] content) throws IOException {
        if (file.getFileSystem().equals(FileSystems.getDefault())) {
            createPrivate(file);
            try (FileOutputStream out = new FileOutputStream(file.toFile());
                    FileSync sync = new FileSync(file)) {
                out.write(content);
                sync.force();
            }
        } else {
            try (FileChannel channel =
                    FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), PRIVATE)) {
                Channels.newOutputStream(channel).write(content);
                channel.force(true);
            }
        }
    }

    /**
     * Replaces the file with a durable copy of itself, so that the disk afterward has the content that the page cache
     * shows. A plain fsync does not achieve this if an earlier fsync failed, because Linux then marks the pages clean.
     */
    public static void rewrite(Path file) throws IOException {
        copy(file, file);
    }

    static void copy(Path from, Path file) throws IOException {
        Path temporary = temporary(file);
        try (FileInputStream in = new FileInputStream(from.toFile());
                FileOutputStream out = open(temporary);
                FileSync sync = new FileSync(temporary)) {
            in.transferTo(out);
            sync.force();
        }
        moveIntoPlace(temporary, file);
    }

    /**
     * Creates a temporary hard link to a file. The link keeps pointing to this file even if a different file takes the
     * original name.
     *
     * @param name the name that {@link #putLink} will give it later; determines the temporary name
     * @throws NoSuchFileException if the file does not exist, or was just being replaced
     */
    public static Path link(Path file, Path name) throws IOException {
        Path temporary = temporary(name);
        Files.deleteIfExists(temporary);
        return Files.createLink(temporary, file);
    }

    /** Moves a temporary link to its final name. Does not fsync the directory. */
    static void putLink(Path temporary, Path name) throws IOException {
        Files.move(temporary, name, ATOMIC_MOVE, REPLACE_EXISTING);
        // If both names already referred to the same file, the move did nothing and the temporary name is left over.
        Files.deleteIfExists(temporary);
    }

    public static void force(Path file) throws IOException {
        try (FileSync sync = new FileSync(file)) {
            sync.force();
        }
    }

    /**
     * Fsyncs a file that another program wrote, together with its name. The file may be read-only or a symbolic link.
     *
     * <p>Only an image, such as squashfs, needs no fsync. A read-only mount is no excuse for a failure: another mount
     * may have written the file, and Linux also makes a file system read-only after a disk error.
     */
    public static void forceWithName(Path file) throws IOException {
        Path target = file.toRealPath();
        Path directoryOfName = file.toAbsolutePath().getParent();
        for (Path path : List.of(target, target.getParent(), directoryOfName)) {
            try {
                forceReadable(path);
            } catch (IOException e) {
                if (!IMAGES.contains(Files.getFileStore(path).type())) {
                    throw e;
                }
            }
        }
    }

    /**
     * Fsyncs a directory, which makes the names in it durable. An interrupt does not abort this; the thread stays
     * interrupted.
     */
    public static void forceDirectory(Path directory) throws IOException {
        forceReadable(directory);
    }

    private static void forceReadable(Path path) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
                    channel.force(true);
                    return;
                } catch (ClosedByInterruptException _) {
                    interrupted = true;
                    Thread.interrupted();
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Creates a directory with mode 0700 and makes it durable; its parent must exist. */
    public static void createDirectory(Path directory) throws IOException {
        Files.createDirectory(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        FileOwner.copyFromDirectory(directory);
        forceDirectory(directory.toAbsolutePath().getParent());
    }

    /**
     * Deletes temporary files that an interrupted {@link #replace}, {@link #rewrite} or {@link #link} left in a
     * directory, which need not exist.
     */
    static void deleteTemporaries(Path directory) throws IOException {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, TEMPORARY_PREFIX + "*")) {
            for (Path file : left) {
                Files.delete(file);
            }
        } catch (NoSuchFileException _) {
            return;
        }
    }

    private static Path temporary(Path file) {
        return file.resolveSibling(TEMPORARY_PREFIX + file.getFileName());
    }

    private static FileOutputStream open(Path temporary) throws IOException {
        Files.deleteIfExists(temporary);
        createPrivate(temporary);
        return new FileOutputStream(temporary.toFile());
    }

    private static void moveIntoPlace(Path temporary, Path file) throws IOException {
        Files.move(temporary, file, ATOMIC_MOVE, REPLACE_EXISTING);
        forceDirectory(file.toAbsolutePath().getParent());
    }
}
