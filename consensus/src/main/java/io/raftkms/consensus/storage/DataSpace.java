package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Measures the free space of a data directory and tests whether files can be created. Java does not report the number
 * of free inodes, so this class creates a few files, writes and fsyncs one of them, and deletes them again. This test
 * also detects a read-only file system or a disk error on a member that has nothing else to write.
 */
public final class DataSpace {
    /** More files than a new log segment, a snapshot and a Raft vote need together. */
    static final int FILES = 8;

    private static final int SECTOR_BYTES = 512;
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final String PREFIX = ".probe-";

    /** A start copies the open log segment of about 1 MiB, and Raft then allocates another segment. */
    private static final long START_BYTES = 4L << 20;

    private final DataDirectory directory;

    public DataSpace(DataDirectory directory) {
        this.directory = directory;
    }

    public FreeSpace read() throws MemberFaultException {
        requireDirectory(null);
        return new FreeSpace(usableBytes(), probe(SECTOR_BYTES));
    }

    /** The space that a start needs, which also copies the newest snapshot. */
    public long bytesToStart() {
        return START_BYTES + RaftSpace.of(directory).snapshotBytes();
    }

    /**
     * Whether {@link #bytesToStart} can be written. This really writes them, because the free space does not show a
     * quota. The caller must have locked the directory.
     */
    public boolean hasRoomToStart() throws MemberFaultException {
        // The start checks explain a directory that this user may not write to.
        return !Files.isWritable(directory.root()) || probe(bytesToStart());
    }

    private long usableBytes() {
        // Do not use FileStore: it searches the list of mounts, which may not contain this one in a chroot.
        return directory.root().toFile().getUsableSpace();
    }

    /**
     * Reports a missing directory with the same text as {@link DirectoryWatch}, because either class may detect it
     * first.
     */
    private void requireDirectory(IOException cause) throws MemberFaultException {
        if (!Files.isDirectory(directory.root())) {
            throw new MemberFaultException(
                    MessageCode.DATA_DIRECTORY_GONE,
                    DirectoryWatch.gone(directory.root(), directory.root() + " does not exist"),
                    cause);
        }
    }

    /** True if the files could be created, the first of them with this size. */
    private boolean probe(long size) throws MemberFaultException {
        List<Path> made = new ArrayList<>();
        try {
            for (int i = 0; i < FILES; i++) {
                Path file = directory.root().resolve(PREFIX + i);
                made.add(file);
                write(file, i == 0 ? size : 0);
            }
            return true;
        } catch (IOException e) {
            if (DiskFault.kind(e) == MessageCode.DISK_FULL) {
                return false;
            }
            requireDirectory(e);
            throw DiskFault.writing(made.getLast(), e);
        } finally {
            remove(made);
        }
    }

    private static void write(Path file, long size) throws IOException {
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            if (size > 0) {
                // A file system that compresses would need no space for zeros.
                byte[] chunk = new byte[(int) Math.min(size, CHUNK_BYTES)];
                new SplittableRandom(size).nextBytes(chunk);
                try (FileSync sync = new FileSync(file)) {
                    for (long written = 0; written < size; written += chunk.length) {
                        out.write(chunk);
                    }
                    sync.force();
                }
            }
        }
    }

    private static void remove(List<Path> made) throws MemberFaultException {
        for (Path file : made) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw DiskFault.writing(file, e);
            }
        }
    }

    /**
     * The free space for the data directory.
     *
     * @param bytes the number of bytes that this process can still write
     * @param roomForFiles whether a few files could be created: a file system can run out of inodes before it is full
     */
    public record FreeSpace(long bytes, boolean roomForFiles) {}
}
