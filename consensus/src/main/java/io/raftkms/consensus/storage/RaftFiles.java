package io.raftkms.consensus.storage;

import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteFile;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteNames;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one Raft group, found by the file names of Ratis 3.3.
 *
 * @param current {@code raft/GROUP-UUID/current}: log segments and the Raft vote files; snapshots are in {@code sm}
 *     next to it
 */
record RaftFiles(Path current) {
    private static final Logger LOG = LoggerFactory.getLogger(RaftFiles.class);
    private static final Pattern CLOSED = Pattern.compile("log_(\\d{1,18})-(\\d{1,18})");
    /** Ratis also allows a suffix. */
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d{1,18})(?:\\..*)?");

    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d{1,18})_(\\d{1,18})");

    /**
     * One file of the log.
     *
     * @param end the last index, from the file name; empty while the segment is being written
     */
    record Segment(Path file, long start, OptionalLong end) {
        boolean open() {
            return end.isEmpty();
        }
    }

    /** One snapshot, with the position of its last entry from the file name. */
    record Snapshot(Path file, LogPosition last) {
        Path md5() {
            return file.resolveSibling(file.getFileName() + ".md5");
        }

        /** An empty checksum file does not count, because Ratis leaves one after a failed write. */
        boolean hasMd5() {
            return md5().toFile().length() > 0;
        }
    }

    Path voteFile() {
        return current.resolve("raft-meta");
    }

    /** The second name of the last durable Raft vote file ({@link VoteNames}). */
    Path forcedVoteFile() {
        return current.resolve("raft-meta.forced");
    }

    /** The membership file, which Ratis keeps in addition to the log. */
    Path configurationFile() {
        return current.resolve("raft-meta.conf");
    }

    /** The second name of the last durable membership file ({@link GroupFile}). */
    Path forcedConfigurationFile() {
        return current.resolve("raft-meta.conf.forced");
    }

    Path groupDirectory() {
        return current.getParent();
    }

    Path snapshotDirectory() {
        return current.resolveSibling("sm");
    }

    boolean holdState() throws IOException {
        return Files.exists(voteFile())
                || Files.exists(forcedVoteFile())
                || !segments().isEmpty()
                || newestSnapshot().isPresent();
    }

    /** The log segments in log order. Skips empty files, which Ratis deletes. */
    List<Segment> segments() throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (Path file : list(current)) {
            String name = file.getFileName().toString();
            Matcher closed = CLOSED.matcher(name);
            Matcher open = OPEN.matcher(name);
            if (closed.matches()) {
                segments.add(new Segment(file, number(closed, 1), OptionalLong.of(number(closed, 2))));
            } else if (open.matches() && Files.size(file) > 0) {
                segments.add(new Segment(file, number(open, 1), OptionalLong.empty()));
            }
        }
        segments.sort(Comparator.comparingLong(Segment::start).thenComparing(Segment::file));
        return segments;
    }

    /** The snapshot that Ratis will load: the newest one with a checksum file or, if none has one, the newest. */
    Optional<Snapshot> newestSnapshot() throws IOException {
        List<Snapshot> snapshots = new ArrayList<>();
        for (Path file : list(snapshotDirectory())) {
            Matcher name = SNAPSHOT.matcher(file.getFileName().toString());
            if (name.matches()) {
                snapshots.add(new Snapshot(file, new LogPosition(number(name, 1), number(name, 2))));
            }
        }
        Comparator<Snapshot> checked = Comparator.comparing(Snapshot::hasMd5);
        return snapshots.stream()
                .max(checked.thenComparingLong(snapshot -> snapshot.last().index()));
    }

    /**
     * Durably rewrites the files that Raft was writing when the previous process exited. Ratis assumes that every entry
     * it reads is durable, but after a crash or a failed fsync an entry may exist only in the page cache. Closed
     * segments were fsynced when they were closed.
     */
    void rewrite() throws IOException {
        DurableFiles.deleteTemporaries(current);
        DurableFiles.deleteTemporaries(snapshotDirectory());
        for (Segment segment : segments()) {
            if (segment.open()) {
                DurableFiles.rewrite(segment.file());
            }
        }
        // Use the last durable Raft vote if Ratis's file is empty or older.
        Path votes = VoteNames.selected(this);
        if (!votes.equals(voteFile())) {
            LOG.warn("{} is empty or stale; restored the last durable Raft vote", voteFile());
        }
        if (Files.exists(votes)) {
            DurableFiles.replace(voteFile(), VoteFile.lastWrite(votes));
        }
        rewriteIfThere(configurationFile());
        Optional<Snapshot> snapshot = newestSnapshot();
        if (snapshot.isPresent()) {
            DurableFiles.rewrite(snapshot.get().file());
            rewriteIfThere(snapshot.get().md5());
        }
        // The process may have exited between a change of a directory and its fsync.
        Path group = groupDirectory();
        for (Path directory : List.of(snapshotDirectory(), current, group, group.getParent())) {
            if (Files.isDirectory(directory)) {
                DurableFiles.forceDirectory(directory);
            }
        }
    }

    private static void rewriteIfThere(Path file) throws IOException {
        if (Files.exists(file)) {
            DurableFiles.rewrite(file);
        }
    }

    /**
     * Creates the second name (the hard link) for the Raft vote file that passed the checks, so that the file can be
     * restored until the next vote is durable.
     */
    void keepVote() throws IOException {
        VoteNames names = new VoteNames(this, DurableFiles::link);
        Optional<Path> held = names.linkTemporarily();
        if (held.isPresent()) {
            names.renameLink(held.get());
            DurableFiles.forceDirectory(current);
        }
    }

    private static long number(Matcher matcher, int group) {
        return Long.parseLong(matcher.group(group));
    }

    /** The entries of a directory; none if it does not exist. */
    static List<Path> list(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            entries.forEach(files::add);
        } catch (NoSuchFileException | NotDirectoryException _) {
            return List.of();
        }
        return files;
    }
}
