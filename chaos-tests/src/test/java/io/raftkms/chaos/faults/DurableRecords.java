package io.raftkms.chaos.faults;

import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.judge.DiskJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The durable state of a data directory: what its disk is certain to have. It is recorded once while no member runs,
 * and the fault library keeps it up to date ({@code durable.c} describes the records). After a power loss it replaces
 * the directory. Files and directories are identified by their inode numbers; a second link to each file keeps its
 * number from being reused.
 */
final class DurableRecords {
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private final Path data;
    private final Path records;
    private final Path journal;
    private boolean strict;

    /**
     * @param data directory of one member
     * @param records where the library keeps them, on the same file system; the journal is beside this directory
     */
    DurableRecords(Path data, Path records) {
        this.data = data;
        this.records = records;
        this.journal = records.resolveSibling(DiskJournal.DIRECTORY);
    }

    /** Records that everything that exists now is durable. */
    void keepAll() throws IOException {
        if (Files.exists(records)) {
            Workplace.remove(records);
        }
        for (String room : List.of("content", "held", "names")) {
            Files.createDirectories(records.resolve(room));
        }
        try (DiskJournal.Writer out = new DiskJournal.Writer(Files.createDirectories(journal), System::nanoTime)) {
            out.reset();
            keepAll(data, out);
        }
        if (strict) {
            beStrict();
        }
    }

    /** From now on a name is durable only after an fsync of its own directory. */
    void beStrict() throws IOException {
        strict = true;
        Files.createFile(records.resolve("strict"));
    }

    private void keepAll(Path directory, DiskJournal.Writer out) throws IOException {
        String room = directory.getFileName().toString();
        boolean ofRaft = DiskJournal.ROOMS.contains(room);
        List<String> names = new ArrayList<>();
        for (Path file : list(directory)) {
            String number = number(file);
            if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                names.add(number + " d " + file.getFileName());
                keepAll(file, out);
            } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                names.add(number + " f " + file.getFileName());
                Files.copy(file, content(number));
                Files.createLink(held(number), file);
                if (ofRaft) {
                    byte[] bytes = Files.readAllBytes(file);
                    out.synced(Long.parseLong(number), file.getFileName().toString(), 0, bytes.length, bytes);
                }
            }
        }
        Files.write(records.resolve("names").resolve(number(directory)), names);
        if (ofRaft) {
            out.names(room, names);
        }
    }

    /** Replaces the directory by what power loss leaves of it. */
    void losePower(Unsynced unsynced) throws IOException {
        Path left = data.resolveSibling(data.getFileName() + "-left");
        restore(left, unsynced);
        Workplace.remove(data);
        Files.move(left, data);
        keepAll();
    }

    /**
     * Writes what power loss would leave to another directory.
     *
     * @throws IllegalStateException if nothing was ever recorded
     */
    void restore(Path to, Unsynced unsynced) throws IOException {
        if (!Files.exists(records)) {
            throw new IllegalStateException("nobody recorded what was forced in " + data);
        }
        restore(number(data), data, to, unsynced);
    }

    /** @param live the directory as it was, for its permissions */
    private void restore(String directory, Path live, Path to, Unsynced unsynced) throws IOException {
        Files.createDirectory(to);
        for (String line : names(directory)) {
            String[] words = line.split(" ", 3);
            Path target = to.resolve(words[2]);
            if (words[1].equals("d")) {
                restore(words[0], live.resolve(words[2]), target, unsynced);
            } else if (Files.exists(held(words[0]))) {
                unsynced.leave(content(words[0]), held(words[0]), target);
                Files.setPosixFilePermissions(target, Files.getPosixFilePermissions(held(words[0])));
            }
        }
        Files.setPosixFilePermissions(to, Files.isDirectory(live) ? Files.getPosixFilePermissions(live) : PRIVATE);
    }

    private List<String> names(String directory) throws IOException {
        try {
            return Files.readAllLines(records.resolve("names").resolve(directory));
        } catch (NoSuchFileException neverSynced) {
            return List.of();
        }
    }

    private Path content(String number) {
        return records.resolve("content").resolve(number);
    }

    private Path held(String number) {
        return records.resolve("held").resolve(number);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private static String number(Path file) throws IOException {
        return String.valueOf(Files.getAttribute(file, "unix:ino", LinkOption.NOFOLLOW_LINKS));
    }

    /**
     * Decides what becomes of bytes that were written without fsync when power is lost. Durable bytes are never touched.
     */
    static final class Unsynced {
        /** The unit in which a disk writes. */
        private static final int SECTOR = 512;

        private final Random random;
        private final boolean torn;

        /**
         * @param torn whether a file may be left in part: with some of its new sectors, the last of which ends in the
         *     middle. Otherwise either the whole page cache had been written back, or nothing
         */
        Unsynced(Random random, boolean torn) {
            this.random = random;
            this.torn = torn;
        }

        /**
         * Writes what is left of a file.
         *
         * @param durable its bytes at its last fsync; absent if there was none
         * @param live its bytes in the page cache
         */
        void leave(Path durable, Path live, Path target) throws IOException {
            byte[] synced = read(durable);
            byte[] written = Files.readAllBytes(live);
            Files.write(target, left(synced, written));
        }

        byte[] left(byte[] synced, byte[] written) {
            // Drawn in any case, so that the random sequence does not depend on the file.
            boolean writtenBack = random.nextBoolean();
            long seed = random.nextLong();
            if (torn) {
                return mixed(synced, written, new Random(seed));
            }
            return writtenBack ? written : synced;
        }

        private static byte[] mixed(byte[] synced, byte[] written, Random random) {
            int length = random.nextBoolean() ? synced.length : written.length;
            byte[] mixed = Arrays.copyOf(synced, length);
            int most = Math.min(length, written.length);
            int last = -1;
            for (int at = 0; at < most; at += SECTOR) {
                int end = Math.min(at + SECTOR, most);
                if (!Arrays.equals(mixed, at, end, written, at, end) && random.nextBoolean()) {
                    System.arraycopy(written, at, mixed, at, end - at);
                    last = at;
                }
            }
            if (last >= 0) {
                tear(mixed, synced, last, Math.min(last + SECTOR, most), random);
            }
            return mixed;
        }

        /** From somewhere in this sector on, puts the old bytes back. */
        private static void tear(byte[] mixed, byte[] synced, int at, int end, Random random) {
            int cut = at + random.nextInt(end - at);
            for (int i = cut; i < end; i++) {
                mixed[i] = i < synced.length ? synced[i] : 0;
            }
        }

        private static byte[] read(Path file) throws IOException {
            try {
                return Files.readAllBytes(file);
            } catch (NoSuchFileException neverSynced) {
                return new byte[0];
            }
        }
    }
}
