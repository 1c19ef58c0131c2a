package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.Stretch;
import io.raftkms.signer.io.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's copy of the record: a file for each day and chain, with one page of JSON in each line. Nothing is forced to disk,
 * and a line that cannot be read is skipped, because the other members have copies. Safe for several threads.
 */
@NullMarked
public final class PageFiles {
    /** Today, and a whole week before it. */
    static final int DAYS = 8;

    /** For each day and chain. In its second half, misses are stored without their details. */
    static final long MOST_BYTES = 2 << 20;

    /** The Raft log is on the same disk, and needs the last free space. */
    private static final long RESERVED_BYTES = 256 << 20;

    private static final long LONGEST_REST_NANOS = 20_000_000;
    private static final String MARKS = ",\"marks\":\"";
    private static final String TIME = "\",\"time_ms\":";
    private static final String NO_MISSES = ",\"misses\":[]}";
    private static final Pattern DAY = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Logger LOG = LoggerFactory.getLogger(PageFiles.class);

    private final Path directory;
    private final Clock clock;
    private final Set<String> failing = new HashSet<>();
    private final Map<Path, Extent> extents = new ConcurrentHashMap<>();

    /** The times of the pages in the first bytes of a file. */
    private record Extent(long bytes, long earliestMs, long latestMs) {
        static final Extent NONE = new Extent(0, Long.MAX_VALUE, Long.MIN_VALUE);
    }

    /**
     * What a chain's pages add up to. It only saves reading them again.
     *
     * @param read as in {@link #readNew}
     */
    record Sums(Map<String, Long> read, List<Stretch> stretches) {
        static final Sums NONE = new Sums(Map.of(), List.of());

        Sums {
            read = Map.copyOf(read);
            stretches = List.copyOf(stretches);
            if (read.values().stream().anyMatch(bytes -> bytes < 0)) {
                throw new IllegalArgumentException("an offset is negative");
            }
        }
    }

    public PageFiles(Path directory, Clock clock) {
        this.directory = directory;
        this.clock = clock;
    }

    Clock clock() {
        return clock;
    }

    /** A page that cannot be stored is dropped. Its heights then come from another member, or count as not seen. */
    synchronized void append(BlockPage page) {
        Path today = directory.resolve(
                LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).toString());
        Path file = file(today, page.chainId());
        try {
            if (!Files.isDirectory(today)) {
                if (Files.notExists(directory)) {
                    DurableFiles.createDirectory(directory);
                }
                deleteOldDays();
                DurableFiles.createDirectory(today);
            }
            if (today.toFile().getUsableSpace() < RESERVED_BYTES) {
                throw new IOException("the disk is nearly full");
            }
            long size = file.toFile().length();
            // The line break comes first, so that it ends a line that a crash has cut off.
            byte[] line = ("\n" + Json.LENIENT.writeValueAsString(size < MOST_BYTES / 2 ? page : page.withoutDetails()))
                    .getBytes(StandardCharsets.UTF_8);
            if (size + line.length > MOST_BYTES) {
                throw new IOException("the file of this day is full");
            }
            write(file, line, StandardOpenOption.APPEND);
            failing.remove(page.chainId());
        } catch (IOException e) {
            if (failing.add(page.chainId())) {
                LOG.warn("cannot record blocks in {}: {}", file, PlainCause.of(e));
            }
        }
    }

    /** Counts the days that have files, so that a wrong clock does not delete them all. */
    private void deleteOldDays() throws IOException {
        for (Path day : newestDaysFirst().stream().skip(DAYS - 1).toList()) {
            for (Path file : list(day)) {
                Files.delete(file);
                extents.remove(file);
            }
            Files.delete(day);
        }
    }

    /** Offers the pages of a chain, the newest first, until the reader returns false. */
    void read(String chainId, Predicate<BlockPage> reader) throws IOException {
        for (Path day : newestDaysFirst()) {
            byte[] bytes;
            try (InputStream in = Files.newInputStream(file(day, chainId))) {
                bytes = in.readNBytes((int) MOST_BYTES);
            } catch (NoSuchFileException _) {
                continue;
            }
            int end = bytes.length;
            for (int at = end - 1; at >= -1; at--) {
                if (at < 0 || bytes[at] == '\n') {
                    if (at + 1 < end
                            && !parse(Arrays.copyOfRange(bytes, at + 1, end))
                                    .map(reader::test)
                                    .orElse(true)) {
                        return;
                    }
                    end = at;
                }
            }
        }
    }

    /**
     * Offers the pages that were stored since the last call, a day at a time, the oldest day first.
     *
     * @param read how many bytes of each day's file the reader has had; this call updates it
     * @return the number of new bytes
     */
    long readNew(String chainId, Map<String, Long> read, Consumer<List<BlockPage>> reader) throws IOException {
        List<String> days = newestDaysFirst().reversed().stream()
                .map(day -> String.valueOf(day.getFileName()))
                .toList();
        read.keySet().retainAll(days);
        long bytes = 0;
        for (String day : days) {
            long before = read.getOrDefault(day, 0L);
            long after = readFrom(file(directory.resolve(day), chainId), before, chainId, reader);
            read.put(day, after);
            bytes += Math.abs(after - before);
        }
        return bytes;
    }

    /** The newest sums that are intact. */
    Sums sums(String chainId) {
        try {
            for (Path day : newestDaysFirst()) {
                Optional<Sums> sums = readSums(sumsFile(day, chainId));
                if (sums.isPresent()) {
                    return sums.get();
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot list {}", directory, e);
        }
        return Sums.NONE;
    }

    private static Optional<Sums> readSums(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.ofNullable(AdminJson.read(in.readNBytes((int) MOST_BYTES), Sums.class));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Stores the sums beside the newest pages, so that they are deleted with that day. */
    synchronized void store(String chainId, Sums sums) {
        try {
            List<Path> days = newestDaysFirst();
            if (!days.isEmpty() && directory.toFile().getUsableSpace() >= RESERVED_BYTES) {
                write(sumsFile(days.getFirst(), chainId), AdminJson.bytes(sums), StandardOpenOption.TRUNCATE_EXISTING);
            }
        } catch (IOException e) {
            LOG.debug("cannot store the sums of chain {}", chainId, e);
        }
    }

    private static void write(Path file, byte[] bytes, StandardOpenOption how) throws IOException {
        if (!Files.exists(file)) {
            DurableFiles.createPrivate(file);
        }
        Files.write(file, bytes, how);
    }

    /** Offers at least the pages in these gaps, the oldest day first. Skips what an earlier call has found to be elsewhere. */
    void readGaps(String chainId, List<Stretch.Gap> gaps, Consumer<List<BlockPage>> reader) throws IOException {
        for (Path file : files(chainId, day -> mayHave(day, gaps))) {
            Extent known = extents.getOrDefault(file, Extent.NONE);
            boolean needed = gaps.stream().anyMatch(gap -> gap.touches(known.earliestMs(), known.latestMs()));
            LongSummaryStatistics times = new LongSummaryStatistics();
            long bytes = readFrom(file, needed ? 0 : known.bytes(), chainId, pages -> {
                pages.forEach(page -> times.accept(page.timeMs()));
                reader.accept(pages);
            });
            if (bytes > 0) {
                extents.put(
                        file,
                        new Extent(
                                bytes,
                                Math.min(known.earliestMs(), times.getMin()),
                                Math.max(known.latestMs(), times.getMax())));
            }
        }
    }

    /** Allows for a chain's clock that is an hour ahead, and for blocks that were read half a day late. */
    private static boolean mayHave(Path day, List<Stretch.Gap> gaps) {
        try {
            long ms = Duration.ofDays(
                            LocalDate.parse(String.valueOf(day.getFileName())).toEpochDay())
                    .toMillis();
            return gaps.stream()
                    .anyMatch(gap -> gap.touches(
                            ms - Duration.ofHours(12).toMillis(),
                            ms + Duration.ofHours(25).toMillis()));
        } catch (DateTimeException _) {
            return false;
        }
    }

    /** The oldest first. */
    private List<Path> files(String chainId, Predicate<Path> days) throws IOException {
        return newestDaysFirst().stream()
                .filter(days)
                .sorted()
                .map(day -> file(day, chainId))
                .toList();
    }

    /** Returns where to continue. Rests afterwards, which leaves the processor to the votes. */
    private long readFrom(Path file, long offset, String chainId, Consumer<List<BlockPage>> reader) throws IOException {
        long size = Math.min(MOST_BYTES, file.toFile().length());
        if (size == offset || size == 0) {
            return size;
        }
        long began = System.nanoTime();
        // A file that has shrunk was deleted and begun again.
        long position = size < offset ? 0 : offset;
        long next = position;
        String start = "{\"chain_id\":" + Json.LENIENT.writeValueAsString(chainId) + ",\"from\":";
        List<BlockPage> pages = new ArrayList<>();
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            // In this encoding, each byte is one character.
            BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1));
            for (String line; position < size && (line = lines.readLine()) != null; position++) {
                Optional<BlockPage> page = parseUneventful(line, start, chainId);
                if (page.isEmpty() && !line.isEmpty()) {
                    page = parse(line.getBytes(StandardCharsets.ISO_8859_1)).map(BlockPage::withoutDetails);
                }
                page.ifPresent(pages::add);
                // A last line that cannot be read may still be being written.
                next = page.isPresent() ? position + line.length() : position;
                position += line.length();
            }
        }
        // One absurd time from a node would make all later pages look old.
        long latestMs = clock.millis() + Duration.ofDays(1).toMillis();
        pages.removeIf(page -> page.timeMs() > latestMs);
        reader.accept(pages);
        LockSupport.parkNanos(Math.min(LONGEST_REST_NANOS, (System.nanoTime() - began) / 4));
        return next;
    }

    /** A shortcut for a page without misses, exactly as it is written here. A week of 80 chains has nearly two million. */
    private static Optional<BlockPage> parseUneventful(String line, String start, String chainId) {
        int marks = line.indexOf(',', start.length());
        int time = line.indexOf('"', marks + MARKS.length());
        if (!line.endsWith(NO_MISSES)
                || !line.startsWith(start)
                || !line.startsWith(MARKS, marks)
                || !line.startsWith(TIME, time)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BlockPage(
                    chainId,
                    Long.parseLong(line, start.length(), marks, 10),
                    line.substring(marks + MARKS.length(), time),
                    Long.parseLong(line, time + TIME.length(), line.length() - NO_MISSES.length(), 10),
                    List.of()));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Empty for a damaged line. */
    private static Optional<BlockPage> parse(byte[] line) {
        try {
            return Optional.ofNullable(AdminJson.read(line, BlockPage.class));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private List<Path> newestDaysFirst() throws IOException {
        return Files.notExists(directory)
                ? List.of()
                : list(directory).stream()
                        .filter(day ->
                                DAY.matcher(String.valueOf(day.getFileName())).matches())
                        .sorted(Comparator.reverseOrder())
                        .toList();
    }

    private static List<Path> list(Path parent) throws IOException {
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static Path file(Path day, String chainId) {
        return day.resolve(URLEncoder.encode(chainId, StandardCharsets.UTF_8) + ".jsonl");
    }

    private static Path sumsFile(Path day, String chainId) {
        return day.resolve(URLEncoder.encode(chainId, StandardCharsets.UTF_8) + ".sums");
    }
}
