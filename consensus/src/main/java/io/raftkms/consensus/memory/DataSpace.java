package io.raftkms.consensus.memory;

import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.memory.DataDirectory.DirectoryWatch;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Measures the free space of a data directory and tests whether files can be created. Java does not report the number
 * of free inodes, so this class creates a few files, writes and fsyncs one of them, and deletes them again. This test
 * also detects a read-only file system or a disk error on a member that has nothing else to write.
 */
public final class DataSpace {
    /** More files than a new log segment, a snapshot and a vote need together. */
    static final int FILES = 8;

    private static final byte[] CONTENT = new byte[512];
    private static final String PREFIX = ".probe-";

    /** The system's messages for ENOSPC and EDQUOT. If messages are in another language, the free space decides. */
    private static final List<String> NO_SPACE = List.of("no space left", "quota exceeded");

    private static final long NOTHING = 64 * 1024;

    private final DataDirectory directory;

    public DataSpace(DataDirectory directory) {
        this.directory = directory;
    }

    public FreeSpace read() throws MemberFaultException {
        requireDirectory(null);
        // Do not use FileStore: it searches the list of mounts, which may not contain this one in a chroot.
        long bytes = directory.root().toFile().getUsableSpace();
        return new FreeSpace(bytes, probe(bytes));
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

    /** True if the files could be created. */
    private boolean probe(long bytes) throws MemberFaultException {
        List<Path> made = new ArrayList<>();
        try {
            for (int i = 0; i < FILES; i++) {
                Path file = directory.root().resolve(PREFIX + i);
                made.add(file);
                write(file, i == 0);
            }
            return true;
        } catch (IOException e) {
            if (lacksSpace(e, bytes)) {
                return false;
            }
            requireDirectory(e);
            throw DiskFault.writing(made.get(made.size() - 1), e);
        } finally {
            remove(made);
        }
    }

    private static void write(Path file, boolean forced) throws IOException {
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            if (forced) {
                out.write(CONTENT);
                out.getFD().sync();
            }
        }
    }

    private static boolean lacksSpace(IOException failure, long bytes) {
        String text = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return bytes < NOTHING || NO_SPACE.stream().anyMatch(text::contains);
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

    /** Reads the free space of the data directory. */
    @FunctionalInterface
    public interface SpaceSource {
        /**
         * Checks the disk; may take as long as a write.
         *
         * @throws MemberFaultException if the directory cannot be written for another reason than lack of space
         */
        FreeSpace read() throws MemberFaultException;
    }

    /**
     * The free space for the data directory.
     *
     * @param bytes the number of bytes that this process can still write
     * @param roomForFiles whether a few files could be created: a file system can run out of inodes before it is full
     */
    public record FreeSpace(long bytes, boolean roomForFiles) {}

    /**
     * The disk space that the files of Raft take.
     *
     * @param logBytes size of the log segments, with the space that Ratis allocates for the next entries
     * @param snapshotBytes size of the snapshots and their checksum files
     */
    public record RaftSpace(long logBytes, long snapshotBytes) {
        /** No files. */
        public static final RaftSpace NONE = new RaftSpace(0, 0);

        private static final File[] NO_FILES = {};

        /** Adds up the files of a member. A file that Ratis deletes meanwhile counts as empty. */
        public static RaftSpace of(DataDirectory data) {
            long log = 0;
            long snapshots = 0;
            for (File group : files(data.raft().toFile())) {
                RaftFiles raft = new RaftFiles(group.toPath().resolve("current"));
                log += size(raft.current().toFile(), "log_");
                snapshots += size(raft.snapshotDirectory().toFile(), "snapshot.");
            }
            return new RaftSpace(log, snapshots);
        }

        private static long size(File directory, String prefix) {
            long bytes = 0;
            for (File file : files(directory)) {
                if (file.getName().startsWith(prefix)) {
                    bytes += file.length();
                }
            }
            return bytes;
        }

        private static File[] files(File directory) {
            return Optional.ofNullable(directory.listFiles()).orElse(NO_FILES);
        }
    }
}
