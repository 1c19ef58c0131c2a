package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Counts what happens to the Raft logs, so that a report shows what a storm has reached. No verdict depends on it. */
@NullMarked
final class LogActivity implements AutoCloseable {
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    private static final Pattern TERM = Pattern.compile("(?m)^raftkms_term (\\d+)");
    private static final int LOOK_MILLIS = 250;

    /** @param purges how often the first segment of a log was seen to move up, which an installation also causes */
    record Counts(long term, long purges, long snapshotsSent, long snapshotsFailed) {
        String text() {
            return String.format(
                    Locale.ROOT,
                    "last term %d, purges %d, snapshots sent %d (%d failed)",
                    term,
                    purges,
                    snapshotsSent,
                    snapshotsFailed);
        }
    }

    private final ProcessCluster cluster;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, Long> firstIndexes = new HashMap<>();
    private long purges;

    /** Begins to watch the data directories. */
    @SuppressWarnings("FutureReturnValueIgnored") // close() ends the task
    LogActivity(ProcessCluster cluster) {
        this.cluster = cluster;
        timer.scheduleWithFixedDelay(this::look, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void look() {
        for (Member member : cluster.members()) {
            firstIndex(member.data()).ifPresent(first -> {
                if (first > firstIndexes.getOrDefault(member.name(), first)) {
                    purges++;
                }
                firstIndexes.merge(member.name(), first, Math::max);
            });
        }
    }

    /** The index at which the oldest segment begins. Empty if there is none, or a file vanished during the search. */
    static OptionalLong firstIndex(Path data) {
        try (Stream<Path> files = Files.walk(data)) {
            return files.map(file -> SEGMENT.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .mapToLong(name -> Long.parseLong(name.group(1)))
                    .min();
        } catch (IOException | UncheckedIOException changedMeanwhile) {
            return OptionalLong.empty();
        }
    }

    Counts counts() throws IOException, InterruptedException {
        long term = 0;
        for (Member member : cluster.members()) {
            Matcher reported = TERM.matcher(member.metrics());
            term = Math.max(term, reported.find() ? Long.parseLong(reported.group(1)) : 0);
        }
        long sent = linesWith("sending the snapshot");
        long failed = linesWith("did not install the snapshot");
        synchronized (this) {
            return new Counts(term, purges, sent, failed);
        }
    }

    private long linesWith(String text) throws IOException {
        long count = 0;
        for (Member member : cluster.everMembers()) {
            // A kill can cut a character in half, and this encoding accepts any byte.
            try (Stream<String> lines = Files.lines(member.log(), StandardCharsets.ISO_8859_1)) {
                count += lines.filter(line -> line.contains(text)).count();
            }
        }
        return count;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
