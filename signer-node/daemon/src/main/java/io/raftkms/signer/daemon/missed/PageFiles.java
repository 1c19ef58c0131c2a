package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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

    private static final Pattern DAY = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Logger LOG = LoggerFactory.getLogger(PageFiles.class);

    private final Path directory;
    private final Clock clock;
    private final Set<String> failing = new HashSet<>();

    public PageFiles(Path directory, Clock clock) {
        this.directory = directory;
        this.clock = clock;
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
            if (!Files.exists(file)) {
                DurableFiles.create(file, new byte[0]);
            }
            Files.write(file, line, StandardOpenOption.APPEND);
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
            } catch (NoSuchFileException nothingOnThatDay) {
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

    /** Empty for a damaged line. */
    private static Optional<BlockPage> parse(byte[] line) {
        try {
            return Optional.ofNullable(AdminJson.read(line, BlockPage.class));
        } catch (IllegalArgumentException damaged) {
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
}
