package io.raftkms.consensus.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.storage.LogScan.SegmentScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes changes to the set of log segments durable, and finishes at startup the changes that were interrupted. Ratis
 * never fsyncs the directory, ignores a failed purge or truncation, and later refuses a log that has a gap.
 *
 * <p>A truncation deletes, cuts and renames segments, and the states in between look like damage. While it is in
 * progress, the file {@code log-truncation} has the start id and the first index to remove.
 */
@NullMarked
public final class LogDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);
    private static final Pattern TRUNCATION = Pattern.compile("(\\S+) (\\d{1,18}) \\2\n");

    private final RaftFiles files;
    private final String startId;

    /** @param startId the start that changes the log, or whose changes are to be finished */
    LogDirectory(RaftFiles files, String startId) {
        this.files = files;
        this.startId = startId;
    }

    /**
     * Makes a directory that Ratis has just created durable, and gives its vote file the second name, so that the
     * member also survives a failed write of its first Raft vote.
     */
    public void keepFirstVote() throws IOException {
        if (!Files.exists(files.forcedVoteFile())) {
            files.rewrite();
            files.keepVote();
        }
    }

    /** Makes the names of the segments durable. Call it before an entry in a new segment counts. */
    public void force() throws IOException {
        DurableFiles.forceDirectory(files.current());
    }

    /** Durably records that the entries from this index on are about to be removed. */
    public void beginTruncation(long index) throws IOException {
        // The index is written twice, so that a damaged digit removes no entries.
        DurableFiles.replace(truncation(), (startId + " " + index + " " + index + "\n").getBytes(UTF_8));
    }

    /**
     * Makes a truncation durable. The record's deletion becomes durable with the segment that the next entry begins.
     *
     * @throws IOException also if Ratis has not completed the truncation
     */
    public void endTruncation(long index) throws IOException {
        Optional<RaftFiles.Segment> last = files.segments().stream().reduce((_, later) -> later);
        if (last.isPresent() && last.get().end().orElse(index) >= index) {
            // Ratis's error is not known here. If the disk is full, writing the record again fails with that cause.
            beginTruncation(index);
            throw new IOException("cannot truncate " + last.get().file() + " at entry " + index);
        }
        force();
        Files.delete(truncation());
    }

    /**
     * Finishes a truncation, but only if no other start has followed it: a release that ignores the record may have
     * appended entries since. Call it before the next start is recorded.
     */
    void finishTruncation() throws IOException {
        if (!Files.exists(truncation())) {
            return;
        }
        Matcher record = TRUNCATION.matcher(new String(Files.readAllBytes(truncation()), UTF_8));
        if (record.matches() && record.group(1).equals(startId)) {
            long index = Long.parseLong(record.group(2));
            for (RaftFiles.Segment segment : files.segments()) {
                if (segment.start() >= index) {
                    Files.delete(segment.file());
                } else if (segment.end().orElse(-1) >= index) {
                    // Ratis reads no further than the name says. An open segment is valid whether or not it was cut.
                    Files.move(segment.file(), files.current().resolve("log_" + segment.start() + "-" + (index - 1)));
                }
            }
            force();
            LOG.warn("finished the interrupted truncation of the Raft log at entry {}", index);
        }
        Files.delete(truncation());
    }

    private Path truncation() {
        return files.current().resolve("log-truncation");
    }

    /** Deletes a new segment without entries if a power loss has undone the renaming of the segment before it. */
    static void undoRoll(RaftFiles files, int maxRecordBytes) throws IOException, MemberFaultException {
        List<RaftFiles.Segment> segments = files.segments();
        if (segments.size() < 2 || !segments.get(segments.size() - 2).open()) {
            return;
        }
        RaftFiles.Segment last = segments.getLast();
        // The name of the new segment proves that all entries before it were durable.
        boolean reached = SegmentScan.scan(segments.get(segments.size() - 2), maxRecordBytes, _ -> {})
                .filter(end -> end.index() >= last.start() - 1)
                .isPresent();
        if (reached
                && last.open()
                && SegmentScan.scan(last, maxRecordBytes, _ -> {}).isEmpty()) {
            Files.delete(last.file());
            DurableFiles.forceDirectory(files.current());
        }
    }

    /**
     * Deletes the segments before the last gap, if the snapshot contains every entry up to the end of that gap.
     *
     * @param scan of these files, after {@link RaftFiles#rewrite} has made the snapshot durable
     */
    static void finishPurge(RaftFiles files, LogScan scan) throws IOException {
        long snapshot = scan.snapshot().map(LogPosition::index).orElse(-1L);
        List<RaftFiles.Segment> segments = files.segments();
        for (int kept = segments.size() - 1; kept > 0; kept--) {
            long before = segments.get(kept).start() - 1;
            if (before <= snapshot && !segments.get(kept - 1).end().equals(OptionalLong.of(before))) {
                for (RaftFiles.Segment segment : segments.subList(0, kept)) {
                    Files.delete(segment.file());
                    LOG.warn("deleted {}, which an incomplete purge had left", segment.file());
                }
                DurableFiles.forceDirectory(files.current());
                return;
            }
        }
    }
}
