package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures the free space of a data directory and tests whether files can be created. Java does not report the number
 * of free inodes, so this class creates a few files, writes and fsyncs one of them, and deletes them again. This test
 * also detects a read-only file system or a disk error on a member that has nothing else to write.
 */
public final class DataSpace {
    /** More files than a new log segment, a snapshot and a Raft vote need together. */
    static final int FILES = 8;

    private static final byte[] CONTENT = new byte[512];
    private static final String PREFIX = ".probe-";

    /**
     * The system's messages for ENOSPC and EDQUOT. If messages are in another language, the amount of free space is
     * used instead.
     */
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

    /**
     * The free space for the data directory.
     *
     * @param bytes the number of bytes that this process can still write
     * @param roomForFiles whether a few files could be created: a file system can run out of inodes before it is full
     */
    public record FreeSpace(long bytes, boolean roomForFiles) {}
}
