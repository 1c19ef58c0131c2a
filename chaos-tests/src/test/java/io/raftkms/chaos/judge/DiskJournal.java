package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Reads the journals that the fault library keeps of the members' disks, in the order of time. {@code journal.c}
 * describes the format. Each call continues where the last one stopped, so the members may still run.
 */
public final class DiskJournal {
    /** The name of a journal's directory. */
    public static final String DIRECTORY = "journal";

    /** The names of the directories with the log's segments and with the snapshots. */
    public static final Set<String> ROOMS = Set.of("current", "sm");

    private static final int FIELDS = 7;

    private final Map<Path, Long> consumed = new HashMap<>();

    enum Kind {
        SYNCED,
        NAMES,
        WROTE,
        RESET
    }

    /**
     * One record.
     *
     * @param journal the directory, which identifies the disk
     * @param nanos by the monotonic clock
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Event(Path journal, long nanos, Kind kind, long inode, int offset, int size, String name, byte[] bytes) {}

    @FunctionalInterface
    interface Listener {
        void see(Event event) throws MalformedException;
    }

    /** The journals in the subdirectories of a directory. */
    public static List<Path> below(Path machines) throws IOException {
        try (Stream<Path> places = Files.list(machines)) {
            return places.map(place -> place.resolve(DIRECTORY))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }

    /**
     * Tells the listener of all new records up to a time.
     *
     * @param untilNanos must have passed before the journals were listed, so that no cause of a record is missing
     * @throws MalformedException if a record is damaged. A last record that is incomplete is left for the next call: its
     *     system call has not returned, and never will if the process was killed
     */
    void read(List<Path> journals, long untilNanos, Listener listener) throws IOException, MalformedException {
        record Head(Event event, Cursor cursor) {}
        Queue<Head> heads = new PriorityQueue<>(Comparator.comparingLong(head -> head.event.nanos));
        List<Cursor> cursors = new ArrayList<>();
        try {
            for (Path file : unread(journals)) {
                Cursor cursor = new Cursor(file, consumed.getOrDefault(file, 0L));
                cursors.add(cursor);
                cursor.next().ifPresent(event -> heads.add(new Head(event, cursor)));
            }
            while (!heads.isEmpty() && heads.element().event.nanos <= untilNanos) {
                Head head = heads.remove();
                listener.see(head.event);
                consumed.put(head.cursor.file, head.cursor.position);
                head.cursor.next().ifPresent(event -> heads.add(new Head(event, head.cursor)));
            }
        } finally {
            for (Cursor cursor : cursors) {
                cursor.in.close();
            }
        }
    }

    private List<Path> unread(List<Path> journals) throws IOException {
        List<Path> unread = new ArrayList<>();
        for (Path journal : journals) {
            try (Stream<Path> files = Files.list(journal)) {
                for (Path file : files.sorted().toList()) {
                    if (Files.size(file) > consumed.getOrDefault(file, 0L)) {
                        unread.add(file);
                    }
                }
            }
        }
        return unread;
    }

    /** The file of one process. */
    private static final class Cursor {
        private final Path file;
        private final InputStream in;
        private long position;

        Cursor(Path file, long position) throws IOException {
            this.file = file;
            this.position = position;
            in = new BufferedInputStream(Files.newInputStream(file));
            in.skipNBytes(position);
        }

        Optional<Event> next() throws IOException, MalformedException {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    return Optional.empty();
                }
                line.write(next);
            }
            String[] words = line.toString(StandardCharsets.UTF_8).split(" ", FIELDS);
            try {
                int length = Integer.parseInt(words[5]);
                Event event = new Event(
                        file.getParent(),
                        Long.parseLong(words[0]),
                        Kind.valueOf(words[1].toUpperCase(Locale.ROOT)),
                        Long.parseLong(words[2]),
                        Integer.parseInt(words[3]),
                        Integer.parseInt(words[4]),
                        words[6],
                        in.readNBytes(length));
                if (event.bytes.length < length) {
                    return Optional.empty();
                }
                position += line.size() + 1 + length;
                return Optional.of(event);
            } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
                throw new MalformedException(file + " is damaged at byte " + position + ": " + damaged.getMessage());
            }
        }
    }

    /** Adds a file to a journal, as a process with the fault library does. */
    public static final class Writer implements AutoCloseable {
        private final OutputStream out;
        private final LongSupplier nanos;

        /** @param nanos the monotonic clock */
        public Writer(Path journal, LongSupplier nanos) throws IOException {
            this.nanos = nanos;
            out = Files.newOutputStream(journal.resolve(nanos.getAsLong() + "-test"), StandardOpenOption.CREATE_NEW);
        }

        /** The disk has only what the following records say. */
        public void reset() throws IOException {
            append(Kind.RESET, 0, 0, 0, "disk", new byte[0]);
        }

        /** These bytes are durable at an offset of a file with this size. */
        public void synced(long inode, String name, int offset, int size, byte[] bytes) throws IOException {
            append(Kind.SYNCED, inode, offset, size, name, bytes);
        }

        /** These lines of inode number, kind and name are the durable names in one of the {@link #ROOMS}. */
        public void names(String room, List<String> lines) throws IOException {
            append(Kind.NAMES, 0, 0, 0, room, String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
        }

        void wrote(String name, byte[] bytes) throws IOException {
            append(Kind.WROTE, 0, 0, 0, name, bytes);
        }

        private void append(Kind kind, long inode, int offset, int size, String name, byte[] bytes) throws IOException {
            String word = kind.name().toLowerCase(Locale.ROOT);
            String line = nanos.getAsLong() + " " + word + " " + inode + " " + offset + " " + size + " " + bytes.length
                    + " " + name + "\n";
            out.write(line.getBytes(StandardCharsets.UTF_8));
            out.write(bytes);
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }
}
