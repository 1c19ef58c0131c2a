package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.FileOwner;
import io.raftkms.protocol.files.ShareFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes new files, which have their final mode from the first instant. Never touches an existing file
 * ({@link java.nio.file.FileAlreadyExistsException}).
 */
public final class NewFiles {
    private static final Set<PosixFilePermission> PRIVATE_DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> PRIVATE_FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> PRIVATE_SCRIPT = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> PUBLIC_FILE = PosixFilePermissions.fromString("rw-r--r--");

    private NewFiles() {}

    /** Creates a directory that only its owner may access, and its parents; an existing directory keeps its mode. */
    public static void createDirectory(Path directory) throws IOException {
        // Under root, each new directory takes the owner of its parent, so the missing parents come first.
        Path parent = directory.getParent();
        if (parent != null && Files.notExists(parent)) {
            createDirectory(parent);
        }
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PRIVATE_DIRECTORY));
        FileOwner.copyFromDirectory(directory);
    }

    /** Writes a file that only its owner may read (0600). */
    public static void writeSecret(Path file, byte[] content) throws IOException {
        write(file, content, PRIVATE_FILE);
    }

    /** Writes a script that only its owner may read and run (0700). */
    static void writeScript(Path file, byte[] content) throws IOException {
        write(file, content, PRIVATE_SCRIPT);
    }

    /** Writes a key that only its owner may read, and wipes the content here. */
    static void writeKey(Path file, byte[] content) throws IOException {
        try {
            writeSecret(file, content);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /**
     * Writes a directory with {@code share-1.json} and so on: everything, or nothing.
     *
     * @throws FileAlreadyExistsException if the directory exists and is not empty
     */
    public static void writeShares(Path directory, List<ShareFile> shares, SecureRandom random) throws IOException {
        try (StagedDirectory staged = new StagedDirectory(directory, random)) {
            for (ShareFile share : shares) {
                writeKey(staged.path().resolve("share-" + share.index() + ".json"), share.encode());
            }
            DurableFiles.forceDirectory(staged.path());
            staged.publish();
            DurableFiles.forceDirectory(staged.path().getParent());
        }
    }

    /** Writes a file that everyone may read (0644). */
    public static void writeReadable(Path file, String content) throws IOException {
        writeReadable(file, content.getBytes(StandardCharsets.UTF_8));
    }

    static void writeReadable(Path file, byte[] content) throws IOException {
        write(file, content, PUBLIC_FILE);
    }

    /** Deletes a directory with its contents, if it exists. Follows no symbolic link. */
    public static void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void write(Path file, byte[] content, Set<PosixFilePermission> mode) throws IOException {
        FileAttribute<Set<PosixFilePermission>> attribute = PosixFilePermissions.asFileAttribute(mode);
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(file, options, attribute)) {
            FileOwner.copyFromDirectory(file);
            ByteBuffer rest = ByteBuffer.wrap(content);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.force(true);
        }
    }

    /**
     * A directory that appears under its name either complete or not at all: it is filled under another name next to its
     * place, then renamed.
     */
    static final class StagedDirectory implements AutoCloseable {
        private final Path target;
        private final Path staging;

        /**
         * @param target must be absent or an empty directory
         * @throws FileAlreadyExistsException if the target exists and is not an empty directory
         */
        StagedDirectory(Path target, SecureRandom random) throws IOException {
            this.target = target.toAbsolutePath().normalize();
            if (Files.exists(this.target) && !isEmptyDirectory(this.target)) {
                throw new FileAlreadyExistsException(this.target.toString());
            }
            String name =
                    this.target.getFileName() + ".partial-" + HexFormat.of().toHexDigits(random.nextInt());
            // The service's user owns a packaged home, but cannot write next to it.
            boolean inside = Files.exists(this.target) && !Files.isWritable(this.target.getParent());
            this.staging = inside ? this.target.resolve(name) : this.target.resolveSibling(name);
            NewFiles.createDirectory(staging);
        }

        private static boolean isEmptyDirectory(Path directory) throws IOException {
            if (!Files.isDirectory(directory)) {
                return false;
            }
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                return !entries.iterator().hasNext();
            }
        }

        /** The directory to write to. */
        Path path() {
            return staging;
        }

        void publish() throws IOException {
            if (!staging.startsWith(target)) {
                Files.move(staging, target, StandardCopyOption.ATOMIC_MOVE);
                return;
            }
            List<Path> entries;
            try (Stream<Path> listed = Files.list(staging)) {
                // The configuration comes last, so nothing starts from half a home.
                entries = listed.sorted(Comparator.comparing(Files::isRegularFile))
                        .toList();
            }
            for (Path entry : entries) {
                Files.move(entry, target.resolve(entry.getFileName()));
            }
            Files.delete(staging);
            DurableFiles.forceDirectory(target);
        }

        /** Removes the temporary directory if it was not published. */
        @Override
        public void close() throws IOException {
            deleteTree(staging);
        }
    }
}
